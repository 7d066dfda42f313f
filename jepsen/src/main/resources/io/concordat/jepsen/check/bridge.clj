;; Loaded by Knossos.java. The value of this file is the function at its end.
(ns io.concordat.jepsen.check.bridge
  (:require [clojure.edn :as edn]
            [clojure.stacktrace :refer [root-cause]]
            [knossos.analysis :as analysis]
            [knossos.linear :as linear]
            [knossos.model]
            [knossos.search :as search]
            [knossos.wgl :as wgl])
  (:import (java.util.logging Level Logger)))

;; A logger forgets its level when nothing refers to it.
(def ^:private logger (doto (Logger/getLogger "knossos") (.setLevel Level/WARNING)))

;; To explain a verdict, Knossos tries every order of every subset of the open operations, and cannot be aborted meanwhile.
;; Without them each path is one step, that of the operation which cannot be placed.
(alter-var-root #'analysis/final-paths-for-config
                (fn [paths] (fn [prefix final _open] (paths prefix final []))))

;; An abort interrupts only the main thread of the linear search. Its other threads end when no operation fits any more.
;; Every event carries the flag of its own analysis, so that a late abort cannot reach the next one.
(alter-var-root #'linear/t-lin
                (fn [linearize] (fn [config op] (when-not (some-> (::ended op) deref) (linearize config op)))))

(defn- now [] (quot (System/nanoTime) 1000000))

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
  [searches deadline]
  (loop []
    (let [results (mapv #(poll % 5) searches)]
      (or (first (filter #(instance? Boolean (:valid? %)) results))
          (cond (every? some? results) (first results)
                (> (now) deadline) {:cause "time"}
                (heap-full?) {:cause "memory: the heap is full"}
                :else (recur))))))

(defn- limit-memoization!
  "Knossos first lists up to 1,024 states. A queue always has more, and finding that out can take many seconds."
  [constructor]
  (some-> (resolve 'knossos.model.memo/max-state-space)
          (alter-var-root (constantly (if (= "fifo-queue" (name constructor)) 0 1024)))))

(defn- analyze [model history deadline]
  (let [[constructor & arguments] (edn/read-string model)
        start (apply (resolve constructor) arguments)
        ended (atom false)
        events (mapv #(assoc % ::ended ended) (edn/read-string history))
        _ (limit-memoization! constructor)
        searches {:linear (linear/start-analysis start events) :wgl (wgl/start-analysis start events)}]
    (try
      (first-verdict (vals searches) deadline)
      (finally
        (reset! ended true)
        (search/abort! (search/competition searches) :limit)
        ;; The searches need the class loader until they have ended.
        (doseq [running (vals searches)] (poll running 2000))))))

(fn [model history millis]
  ;; Knossos cannot be aborted while it prepares a search. In a daemon thread it delays neither the caller nor the exit.
  (let [deadline (+ (now) millis)
        answer (promise)
        work #(deliver answer (try (analyze model history deadline)
                                   (catch Throwable thrown (failure thrown))))
        _ (doto (Thread. ^Runnable work "knossos") (.setDaemon true) (.start))
        result (deref answer (+ millis 1000) {:cause "time"})]
    {"valid" (:valid? result)
     "time" (:time (:op result))
     "reason" (str (or (:cause result) (->> result :final-paths (keep (comp :msg :model last)) sort first)))}))
