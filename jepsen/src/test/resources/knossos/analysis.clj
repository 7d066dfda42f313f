(ns knossos.analysis)
; As in Knossos, a path may end with any of the open operations.
(defn final-paths-for-config [prefix final open]
  (for [op (concat open [final])] (conj prefix {:op op :model {:msg (str "can't " (name (:f op)) " " (:value op))}})))
