;; Loaded by Knossos.java. The value of this file is the function at its end.
(ns io.concordat.jepsen.check.bridge
  (:require [clojure.edn :as edn]
            [clojure.stacktrace :refer [root-cause]]
            [knossos.linear :as linear]
            [knossos.model]
            [knossos.search :as search]
            [knossos.wgl :as wgl]))

(defn- heap-share []
  (let [runtime (Runtime/getRuntime)]
    (/ (double (- (.totalMemory runtime) (.freeMemory runtime))) (.maxMemory runtime))))

(defn- heap-full? []
  (and (> (heap-share) 0.9)
       (do (System/gc) (> (heap-share) 0.75))))

(defn- failure [thrown]
  {:valid? :unknown :cause (str "Knossos failed: " (root-cause thrown))})

(defn- poll [running millis]
  (try (search/results running millis nil)
       (catch Throwable thrown (failure thrown))))

(defn- first-verdict
  "Replaces search/run, which waits for its whole limit when a search has thrown, and then drops the cause."
  [searches millis]
  (let [began (System/nanoTime)]
    (loop []
      (let [results (mapv #(poll % 5) searches)]
        (or (first (filter #(instance? Boolean (:valid? %)) results))
            (cond (every? some? results) (first results)
                  (> (quot (- (System/nanoTime) began) 1000000) millis) {:cause "time"}
                  (heap-full?) {:cause "memory: the heap is full"}
                  :else (recur)))))))

(defn- analyze [model history millis]
  (let [[constructor & arguments] (edn/read-string model)
        start (apply (resolve constructor) arguments)
        events (edn/read-string history)
        searches {:linear (linear/start-analysis start events) :wgl (wgl/start-analysis start events)}]
    (try
      (first-verdict (vals searches) millis)
      (finally
        (search/abort! (search/competition searches) :limit)
        ;; The searches need the class loader until they have ended.
        (doseq [running (vals searches)] (poll running 2000))))))

(fn [model history millis]
  (let [result (try (analyze model history millis)
                    (catch Exception thrown (failure thrown)))]
    {"valid" (:valid? result)
     "time" (:time (:op result))
     "reason" (str (or (:cause result) (-> result :final-paths first last :model :msg)))}))
