# The Python environment of the tests; scripts/python-env creates it.
channels:
  - conda-forge
dependencies:
  - python=3.13
  # checks and packaging
  - mypy=1.20
  - pandas-stubs=3.0
  - pip
  - pytest=9.1
  - python-build=1.6
  - ruff=0.16
  - setuptools>=77
  # the client
  - pandas=2.3
  - pyarrow=23.0
  # devices
  - cryptography
  - pillow
  - safetensors
  - tokenizers
  # models and their converters
  - catboost=1.2
  - lightgbm=4.7
  - onnx=1.20
  - onnxmltools=1.16
  - onnxruntime=1.24
  - onnxscript=0.5
  - peft=0.18
  - pytorch=2.10=cpu*
  - scikit-learn=1.9
  - seqeval=1.2
  - skl2onnx=1.20
  - torchvision=0.25=cpu*
  - transformers=5.9
  - xgboost=3.4
  # MLflow's client, and notebooks
  - ipykernel=7.4
  - mlflow=3.10
  - papermill=2.7
  # reads exported runs
  - tensorboard=2.20
  # scripts/bench sources
  - psycopg2
  # scripts/bench scale
  - python-duckdb=1.5
