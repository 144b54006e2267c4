"""Scores scikit-learn's tuned linear models on a table with the column 'text'; its other inputs must be numbers.

Arguments: the path before .train.csv and .test.csv, the target, its kind, and optionally an encoder's folder.
"""

import json
import os
import sys
from pathlib import Path

import numpy as np
import pandas as pd
from scipy import sparse
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import LogisticRegressionCV, RidgeCV
from sklearn.preprocessing import StandardScaler, normalize

TERMS = [{}, {"ngram_range": (1, 2)}, {"analyzer": "char_wb", "ngram_range": (2, 5), "min_df": 2}]
BATCH = 16


def embed(folder, texts):
    os.environ["ORT_DISABLE_TELEMETRY"] = "1"
    import onnxruntime
    from tokenizers import BertWordPieceTokenizer

    tokenizer = BertWordPieceTokenizer(str(folder / "vocab.txt"))
    tokenizer.enable_truncation(json.loads((folder / "sentence_bert_config.json").read_text())["max_seq_length"])
    tokenizer.enable_padding()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(folder / "model.onnx", options)

    order = np.argsort([len(text) for text in texts])
    sums = []
    for start in range(0, len(texts), BATCH):
        batch = tokenizer.encode_batch([texts[row] for row in order[start : start + BATCH]])
        ids, mask = np.array([each.ids for each in batch]), np.array([each.attention_mask for each in batch])
        states = session.run(None, {"input_ids": ids, "attention_mask": mask, "token_type_ids": ids * 0})[0]
        sums.append((states * mask[:, :, None]).sum(axis=1))
    return normalize(np.concatenate(sums)[np.argsort(order)])


def main():
    stem, target, kind, *encoder = sys.argv[1:]
    train, test = (pd.read_csv(f"{stem}.{split}.csv", keep_default_na=False) for split in ("train", "test"))
    rows, count = pd.concat([train, test]), len(train)
    numbers = rows.drop(columns=["text", target])

    def fit(features):
        """Returns the cross-validated score and the test score."""
        if numbers.shape[1]:
            scaled = StandardScaler().fit(numbers[:count]).transform(numbers)
            features = sparse.hstack([features, sparse.csr_matrix(scaled)], format="csr")
        if kind == "number":
            model = RidgeCV(alphas=np.logspace(-2, 2, 9)).fit(features[:count], train[target])
            validated = model.best_score_
        else:
            model = LogisticRegressionCV(Cs=[1, 10, 100, 1000], cv=3, max_iter=500).fit(features[:count], train[target])
            validated = next(iter(model.scores_.values())).mean(axis=0).max()
        return validated, model.score(features[count:], test[target])

    tfidf = [fit(TfidfVectorizer(sublinear_tf=True, **terms).fit(train.text).transform(rows.text)) for terms in TERMS]
    scores = {"tfidf": max(tfidf, key=lambda fitted: fitted[0])[1]}
    if encoder:
        scores["encoder"] = fit(embed(Path(encoder[0]), list(rows.text)))[1]
    print(json.dumps(scores))


if __name__ == "__main__":
    main()
