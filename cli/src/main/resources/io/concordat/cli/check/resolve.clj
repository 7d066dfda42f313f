;; Run by KnossosInstallation.java. Arguments: GROUP:ARTIFACT:VERSION, the directory for the jars, repositories if any.
;; Stdin has further system properties.
(.load (System/getProperties) System/in)

(require '[clojure.java.io :as io]
         '[clojure.stacktrace :refer [root-cause]]
         '[clojure.string :as string]
         '[clojure.tools.deps :as deps]
         '[clojure.tools.deps.edn :as deps-edn])

(defn- checked
  "The jars are executed, so a wrong checksum ends the download. A local directory usually has none."
  [{:keys [url] :as repository}]
  (cond-> repository
    (not (string/starts-with? url "file:")) (assoc-in [:releases :checksum] :fail)))

(try
  (let [[coordinate directory & urls] *command-line-args*
        [group artifact version] (string/split coordinate #":")
        repositories (if urls
                       (into {} (map-indexed (fn [i url] [(str "knossos-" (inc i)) {:url url}]) urls))
                       (:mvn/repos (deps-edn/root-deps)))
        ;; Maven keeps failures and damaged downloads, so each attempt has its own. The user's is only read.
        local-repository (str directory "-repository")
        libraries (deps/resolve-deps {:deps {(symbol group artifact) {:mvn/version version}}
                                      :mvn/repos (update-vals repositories checked)
                                      :mvn/local-repo local-repository}
                                     nil)]
    (doseq [[library {:keys [paths]}] libraries
            jar (map io/file paths)]
      ;; A damaged download must not be kept.
      (try (.close (java.util.zip.ZipFile. jar))
           (catch java.io.IOException _ (throw (ex-info (str jar " is damaged; if it is still there, delete it") {}))))
      (io/copy jar (io/file directory (str (namespace library) "-" (.getName jar))))))
  (System/exit 0)
  (catch Throwable thrown
    (let [causes (distinct (keep ex-message [thrown (root-cause thrown)]))]
      (println (string/replace (string/join ": " causes) #"\s+" " ")))
    (System/exit 1)))
