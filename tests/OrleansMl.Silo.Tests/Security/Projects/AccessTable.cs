namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The expected access to every operation, written from the manual and not derived from the product's declarations.
/// A heading is "ROLES | REACH", and the entrances below it must all behave that way. An entrance may add "=> URL" and
/// "&lt;- BODY", in which $ stands for the resource's name and % for its project; otherwise the name is the route's first parameter or the grain's key.
/// </summary>
internal static class AccessTable
{
    private const string Run =
        """{"config":"{model: $, dataset: $, input_features: all, output_features: [{name: y, type: binary}]}"}""";
    private const string Federated =
        "{name: $, model: {start: $}, cohort: {size: 3}, stop: {rounds: 1}}";

    // Reach: "own" resources only; own and "shared" ones; "any" (the result is filtered); "cluster" (no project's role suffices).
    private const string Text = $$$$"""
        reader trainer operator admin | shared
        GET /api/v1/datasets/{name}
        GET /api/v1/datasets/{name}/versions/{version}
        GET /api/v1/datasets/{name}/versions/{version}/rows
        GET /api/v1/datasets/{name}/versions/{version}/images/{sha256}
        GET /api/v1/datasets/{name}/versions/{version}/export
        GET /api/v1/datasets/{name}/versions/{version}/expectations
        POST /api/v1/runs/template <- {"dataset":"$","targets":["y"]}
        IDatasetGrain.GetAsync
        IDatasetGrain.GetVersionAsync
        IDatasetExportGrain.ExportAsync
        IDatasetValidationGrain.InferExpectationsAsync
        GET /api/v1/labelings/{labeling}
        ILabelingGrain.GetAsync
        GET /api/v1/datasets/{name}/privacy
        IDatasetGrain.GetPublicVersionAsync
        GET /api/v1/models/{model}
        GET /api/v1/models/{model}/versions
        GET /api/v1/models/{model}/versions/{reference}
        GET /api/v1/models/{model}/versions/{reference}/onnx
        GET /api/v1/models/{model}/versions/{reference}/weights
        GET /api/v1/models/{model}/versions/{reference}/adapter/{file}
        GET /api/v1/models/{model}/versions/{reference}/trainability
        GET /api/v1/models/{model}/versions/{reference}/report
        GET /api/v1/models/{model}/versions/{reference}/report/comparison/{against}
        IModelReportGrain.ListAsync => $@1
        GET /api/v1/models/{model}/versions/{reference}/report.html
        GET /api/v1/models/{model}/history
        IModelGrain.GetAsync
        IModelGrain.GetVersionAsync
        IModelVersionGrain.GetAsync => $@1

        admin | any | all models
        POST /api/v1/code

        reader trainer operator admin | shared | all models
        GET /api/v1/pipelines/{pipeline}
        POST /api/v1/pipelines/validate <- {"steps":[{"name":"s","model":"$"}],"outputs":{"o":"s.o"}}
        GET /api/v1/lineage/{kind}/{name} => /api/v1/lineage/data/$
        GET /api/v1/topics/{topic}
        GET /api/v1/topics/{topic}/events
        GET /api/v1/topics/{topic}/events/stream

        reader trainer operator admin | shared
        POST /api/v1/schedules/validate <- {"cron":"0 2 * * *","batch":{"model":"$","dataset":"$"}}

        reader predictor trainer operator admin | shared
        GET /v2/models/{model}
        GET /v2/models/{model}/versions/{version}
        GET /v2/models/{model}/ready
        GET /v2/models/{model}/versions/{version}/ready
        GET /v2/models/{model}/config
        GET /v2/models/{model}/versions/{version}/config
        POST /inference.GRPCInferenceService/ModelMetadata
        POST /inference.GRPCInferenceService/ModelReady
        POST /inference.GRPCInferenceService/ModelConfig
        IModelGrain.ResolveAsync
        IModelInferenceGrain.DescribeAsync
        IPredictorGrain.GetSignatureAsync => $@1
        GET /api/v1/features/{view}
        IFeatureViewGrain.GetAsync

        reader predictor trainer operator admin | shared | all models
        POST /api/v1/features/read <- {"features":["$:f"],"rows":[{"k":1}]}
        POST /get-online-features <- {"features":["$:f"],"entities":{"k":[1]}}
        IFeatureViewGrain.ReadAsync => any

        reader trainer operator admin | own | all models
        GET /api/2.0/mlflow/experiments/get-by-name => /api/2.0/mlflow/experiments/get-by-name?experiment_name=$

        trainer operator admin | own | all models
        POST /api/2.0/mlflow/experiments/create <- {"name":"$"}

        reader trainer operator admin | any | all models
        GET /api/v1/experiments
        GET /api/v1/experiments/runs
        GET /api/v1/experiments/runs.csv
        GET /api/2.0/mlflow/experiments/get
        GET /api/2.0/mlflow/experiments/search
        POST /api/2.0/mlflow/experiments/search
        POST /api/2.0/mlflow/experiments/search-datasets
        GET /api/2.0/mlflow/runs/get
        POST /api/2.0/mlflow/runs/search
        GET /api/2.0/mlflow/metrics/get-history
        GET /api/2.0/mlflow/metrics/get-history-bulk
        GET /api/2.0/mlflow/metrics/get-history-bulk-interval
        GET /api/3.0/mlflow/datasets/search
        POST /api/3.0/mlflow/datasets/search
        GET /api/3.0/mlflow/datasets/{id}
        GET /api/3.0/mlflow/datasets/{id}/records
        GET /api/3.0/mlflow/datasets/{id}/experiment-ids
        GET /api/3.0/mlflow/scorers/get
        GET /api/3.0/mlflow/scorers/list
        GET /api/3.0/mlflow/scorers/versions
        GET /api/3.0/mlflow/scorers/online-configs

        trainer operator admin | any | all models
        POST /api/2.0/mlflow/experiments/update
        POST /api/2.0/mlflow/experiments/delete
        POST /api/2.0/mlflow/experiments/restore
        POST /api/2.0/mlflow/experiments/set-experiment-tag
        POST /api/2.0/mlflow/experiments/delete-experiment-tag
        POST /api/2.0/mlflow/runs/create
        POST /api/2.0/mlflow/runs/update
        POST /api/2.0/mlflow/runs/delete
        POST /api/2.0/mlflow/runs/restore
        POST /api/2.0/mlflow/runs/log-metric
        POST /api/2.0/mlflow/runs/log-parameter
        POST /api/2.0/mlflow/runs/set-tag
        POST /api/2.0/mlflow/runs/delete-tag
        POST /api/2.0/mlflow/runs/log-batch
        POST /api/2.0/mlflow/runs/log-inputs
        POST /api/2.0/mlflow/runs/outputs
        POST /api/2.0/mlflow/runs/log-model
        POST /api/3.0/mlflow/datasets/create
        DELETE /api/3.0/mlflow/datasets/{id}
        PATCH /api/3.0/mlflow/datasets/{id}/tags
        DELETE /api/3.0/mlflow/datasets/{id}/tags/{**key}
        POST /api/3.0/mlflow/datasets/{id}/records
        DELETE /api/3.0/mlflow/datasets/{id}/records
        POST /api/3.0/mlflow/datasets/{id}/add-experiments
        POST /api/3.0/mlflow/datasets/{id}/remove-experiments
        POST /api/3.0/mlflow/scorers/register
        DELETE /api/3.0/mlflow/scorers/delete

        predictor trainer operator admin | shared
        POST /v2/models/{model}/infer
        POST /v2/models/{model}/versions/{version}/infer
        POST /api/v1/models/{model}/predict
        POST /api/v1/models/{model}/versions/{reference}/predict
        POST /api/v1/models/{model}/forecast
        POST /api/v1/models/{model}/versions/{reference}/forecast
        POST /api/v1/models/{model}/recommend
        POST /api/v1/models/{model}/versions/{reference}/recommend
        POST /api/v1/models/{model}/rank
        POST /api/v1/models/{model}/versions/{reference}/rank
        POST /api/v1/models/{model}/shap
        POST /api/v1/models/{model}/versions/{reference}/shap
        POST /v1/embeddings <- {"model":"$","input":"text"}
        POST /api/v1/models/{model}/invocations
        POST /api/v1/models/{model}/versions/{reference}/invocations
        POST /api/v1/models/{model}/predict/file
        POST /api/v1/models/{model}/versions/{reference}/predict/file
        POST /inference.GRPCInferenceService/ModelInfer
        POST /inference.GRPCInferenceService/ModelStreamInfer
        IModelInferenceGrain.InferAsync
        IForecastGrain.ForecastAsync
        IRecommendationGrain.RecommendAsync
        IPredictorGrain.PredictAsync => $@1

        trainer operator admin | shared
        POST /api/v1/models/{model}/predict/dataset => /api/v1/models/a.x/predict/dataset?dataset=$
        POST /api/v1/models/{model}/versions/{reference}/predict/dataset => /api/v1/models/$/versions/1/predict/dataset?dataset=a.x

        reader trainer operator admin | own
        IDatasetImportGrain.WaitAsync
        IDatasetSourceGrain.WaitAsync
        IDatasetSourceGrain.ListConnectionsAsync
        GET /api/v1/labelings/{labeling}/next
        GET /api/v1/labelings/{labeling}/review
        GET /api/v1/labelings/{labeling}/progress
        GET /api/v1/labelings/{labeling}/agreement
        GET /api/v1/labelings/{labeling}/labels/export
        IManualLabelsGrain.NextAsync
        IManualLabelsGrain.ReviewAsync
        IManualLabelsGrain.GetProgressAsync
        IManualLabelsGrain.GetAgreementAsync
        GET /api/v1/models/{model}/serving
        GET /api/v1/models/{model}/versions/{reference}/bundle
        IModelServingGrain.GetAsync
        GET /api/v1/models/{model}/traffic
        GET /api/v1/models/{model}/traffic/comparison
        IModelTrafficGrain.GetAsync
        IModelTrafficGrain.CompareAsync
        IModelTrafficGrain.CompareExperimentAsync
        GET /api/v1/models/{model}/watch
        GET /api/v1/models/{model}/alerts
        IModelWatchGrain.GetAsync
        IModelWatchGrain.GetAlertsAsync
        GET /api/v1/models/{model}/usage
        GET /api/v1/runs/{id}
        GET /api/v1/runs/{id}/metrics
        GET /api/v1/runs/{id}/tensorboard
        GET /api/v1/runs/{id}/events
        GET /api/v1/runs/compare => /api/v1/runs/compare?ids=a.first,$
        POST /api/v1/runs/check <- {{{{Run}}}}
        ITrainingGrain.CheckAsync
        ITrainingRunGrain.GetAsync
        ITrainingRunGrain.WatchAsync
        GET /api/v1/schedules/{schedule}
        GET /api/v1/schedules/{schedule}/next
        IBatchScheduleGrain.GetAsync
        GET /api/v1/federated/jobs/{job}
        GET /api/v1/federated/jobs/{job}/rounds
        GET /api/v1/federated/jobs/{job}/events
        POST /api/v1/federated/check <- {"config":"{{{{Federated}}}}"}
        IFederatedJobGrain.GetAsync
        IFederatedJobGrain.WaitAsync
        IFederatedJobGrain.GetHistoryAsync

        reader trainer operator admin | own | all models
        GET /api/v1/flows/{flow}
        IFlowGrain.GetAsync
        GET /api/v1/work/{name}
        GET /api/v1/work/{name}/files/{file}
        GET /api/v1/work/{name}/logs
        IWorkGrain.GetAsync
        IWorkGrain.WaitAsync
        ITrainingPoolGrain.GetPositionAsync => default
        GET /api/v1/topics/{topic}/groups
        GET /api/v1/topics/{topic}/groups/{group}
        GET /api/v1/topics/{topic}/groups/{group}/dead
        GET /api/v1/topics/{topic}/subscriptions/{group}
        GET /api/v1/topics/{topic}/subscriptions/{group}/dead
        GET /api/v1/projects/{project} => /api/v1/projects/%

        reader predictor trainer operator admin | own
        GET /v2/models/{model}/stats
        GET /v2/models/{model}/versions/{version}/stats
        POST /inference.GRPCInferenceService/ModelStatistics
        GET /api/v1/jobs/{id}
        GET /api/v1/jobs/{id}/result
        GET /api/v1/jobs/{id}/parts/{part}
        IInferenceJobGrain.GetAsync
        IInferenceJobGrain.WaitAsync

        predictor trainer operator admin | own
        POST /api/v1/models/{model}/feedback
        IModelTrafficGrain.FeedbackAsync

        backend trainer operator admin | own | all models
        POST /api/v1/topics/{topic}/events
        ITopicGrain.PublishAsync
        POST /api/v1/topics/{topic}/groups/{group}/fetch
        POST /api/v1/topics/{topic}/groups/{group}/ack
        POST /api/v1/topics/{topic}/groups/{group}/nack

        trainer operator admin | own
        POST /api/v1/datasets/{name}/import
        POST /api/v1/datasets/{name}/import-path
        IDatasetImportGrain.UploadAsync
        IDatasetImportGrain.SubmitAsync
        POST /api/v1/datasets/{name}/import-source
        POST /api/v1/datasets/{name}/sync <- {"options":{"reuse":true}}
        POST /api/v1/connections/{name}/test
        IDatasetSourceGrain.SubmitImportAsync
        IDatasetSourceGrain.SubmitSyncAsync
        PUT /api/v1/features/{view}
        IFeatureViewGrain.SaveAsync
        PUT /api/v1/labelings/{labeling} <- {dataset: $, classes: [a, b]}
        ILabelingGrain.SaveAsync
        POST /api/v1/labelings/{labeling}/labels <- {"changes":[{"row":"1","label":"a"}]}
        POST /api/v1/labelings/{labeling}/labels/import
        IManualLabelsGrain.SetAsync
        POST /api/v1/models/{model}/versions/{reference}/propose
        POST /api/v1/runs <- {{{{Run}}}}
        POST /api/v1/runs/{id}/cancel
        POST /api/v1/runs/{id}/resume
        POST /api/v1/runs/{id}/promote
        ITrainingGrain.PromoteAsync
        ITrainingGrain.SubmitAsync
        ITrainingRunGrain.CancelAsync
        ITrainingRunGrain.ResumeAsync
        POST /api/v1/jobs <- {"model":"$","dataset":"$","output":"$-scored"}
        POST /api/v1/jobs/{id}/cancel
        POST /api/v1/models/{model}/jobs
        IScoringGrain.SubmitAsync
        IInferenceJobGrain.CancelAsync
        PUT /api/v1/schedules/{schedule}
        DELETE /api/v1/schedules/{schedule}
        POST /api/v1/schedules/{schedule}/pause
        POST /api/v1/schedules/{schedule}/resume
        POST /api/v1/schedules/{schedule}/run
        POST /api/v1/federated/jobs <- {"config":"{{{{Federated}}}}"}
        PUT /api/v1/federated/jobs/{job}
        POST /api/v1/federated/jobs/{job}/pause
        POST /api/v1/federated/jobs/{job}/resume
        POST /api/v1/federated/jobs/{job}/cancel
        IFederationGrain.SubmitAsync
        IFederatedJobGrain.PauseAsync
        IFederatedJobGrain.ResumeAsync
        IFederatedJobGrain.CancelAsync

        trainer operator admin | own | all models
        POST /api/v1/work/{name} => /api/v1/work/evaluate?workId=$-task <- {"model":"$"}
        POST /api/v1/work/{name}/cancel
        POST /api/v1/work/{name}/resume
        IWorkGrain.SubmitAsync
        IWorkGrain.CancelAsync
        IWorkGrain.ResumeAsync
        POST /api/v1/flows/{flow}/run
        POST /api/v1/flows/{flow}/backfill

        operator admin | own
        DELETE /api/v1/datasets/{name}
        DELETE /api/v1/datasets/{name}/versions/{version}
        IDatasetGrain.DeleteAsync
        IDatasetValidationGrain.SetExpectationsAsync
        IDatasetValidationGrain.BlockAsync
        IDatasetValidationGrain.UnblockAsync
        DELETE /api/v1/resources/{kind}/{name} => /api/v1/resources/model/$@999
        POST /api/v1/trash/{kind}/{name}/restore => /api/v1/trash/model/$@999/restore
        DELETE /api/v1/trash/{kind}/{name} => /api/v1/trash/model/$@999
        PUT /api/v1/retention/{kind}/{name} => /api/v1/retention/model/$@999
        DELETE /api/v1/retention/{kind}/{name} => /api/v1/retention/model/$@999
        PUT /api/v1/pins/{kind}/{name} => /api/v1/pins/model/$@999
        DELETE /api/v1/pins/{kind}/{name} => /api/v1/pins/model/$@999
        PUT /api/v1/datasets/{name}/expectations
        DELETE /api/v1/datasets/{name}/expectations
        POST /api/v1/datasets/{name}/versions/{version}/verdict
        DELETE /api/v1/features/{view}
        IFeatureViewGrain.DeleteAsync
        DELETE /api/v1/labelings/{labeling}
        ILabelingGrain.DeleteAsync
        POST /api/v1/models/{model}/import
        POST /api/v1/models/{model}/import/check
        POST /api/v1/models/{model}/import/training-step
        POST /api/v1/models/{model}/bundle
        PUT /api/v1/models/{model}/aliases/{alias}
        DELETE /api/v1/models/{model}/aliases/{alias}
        IModelGrain.MoveAliasAsync
        PUT /api/v1/models/{model}/serving
        PATCH /api/v1/models/{model}/serving
        IModelServingGrain.SetAsync
        POST /api/v1/models/{model}/traffic/canary
        IModelTrafficGrain.CommandAsync
        POST /api/v1/models/{model}/versions/{reference}/approve
        POST /api/v1/models/{model}/versions/{reference}/decline
        POST /v2/repository/models/{model}/load
        POST /v2/repository/models/{model}/unload
        POST /inference.GRPCInferenceService/RepositoryModelLoad
        POST /inference.GRPCInferenceService/RepositoryModelUnload

        operator admin | own | all models
        {{{{RelayedDeviceAccess.Methods}}}}
        POST /api/v1/federated/simulations <- {"simulation":"{running: $, data: {type: dataset, name: $, inputs: [x], target: y}}"}
        PUT /api/v1/pipelines/{pipeline}
        PUT /api/v1/flows/{flow}
        DELETE /api/v1/flows/{flow}
        POST /api/v1/flows/{flow}/pause
        POST /api/v1/flows/{flow}/resume
        PUT /api/v1/topics/{topic}
        DELETE /api/v1/topics/{topic}
        PUT /api/v1/topics/{topic}/groups/{group}
        DELETE /api/v1/topics/{topic}/groups/{group}
        POST /api/v1/topics/{topic}/groups/{group}/pause
        POST /api/v1/topics/{topic}/groups/{group}/resume
        POST /api/v1/topics/{topic}/groups/{group}/seek
        POST /api/v1/topics/{topic}/groups/{group}/dead/retry
        POST /api/v1/topics/{topic}/groups/{group}/dead/discard
        PUT /api/v1/topics/{topic}/subscriptions/{group}
        DELETE /api/v1/topics/{topic}/subscriptions/{group}
        POST /api/v1/topics/{topic}/subscriptions/{group}/pause
        POST /api/v1/topics/{topic}/subscriptions/{group}/resume
        POST /api/v1/topics/{topic}/subscriptions/{group}/seek
        POST /api/v1/topics/{topic}/subscriptions/{group}/dead/retry
        POST /api/v1/topics/{topic}/subscriptions/{group}/dead/discard
        POST /api/v1/federated/enrolments <- {"project":"%"}
        POST /api/v1/federated/devices <- {"count":1,"project":"%"}

        reader trainer operator admin | shared | all models
        GET /api/2.0/mlflow/registered-models/get => /api/2.0/mlflow/registered-models/get?name=$
        GET /api/2.0/mlflow/registered-models/get-latest-versions => /api/2.0/mlflow/registered-models/get-latest-versions?name=$
        POST /api/2.0/mlflow/registered-models/get-latest-versions <- {"name":"$"}
        GET /api/2.0/mlflow/registered-models/alias => /api/2.0/mlflow/registered-models/alias?name=$
        GET /api/2.0/mlflow/model-versions/get => /api/2.0/mlflow/model-versions/get?name=$&version=1
        GET /api/2.0/mlflow/model-versions/get-download-uri => /api/2.0/mlflow/model-versions/get-download-uri?name=$&version=1
        GET /model-versions/get-artifact => /model-versions/get-artifact?name=$&version=1

        trainer operator admin | own | all models
        POST /api/2.0/mlflow/registered-models/create <- {"name":"$ created"}
        PATCH /api/2.0/mlflow/registered-models/update => /api/2.0/mlflow/registered-models/update?name=$ none
        POST /api/2.0/mlflow/registered-models/set-tag <- {"name":"$ none","key":"k"}
        DELETE /api/2.0/mlflow/registered-models/delete-tag => /api/2.0/mlflow/registered-models/delete-tag?name=$ none&key=k
        POST /api/2.0/mlflow/model-versions/create <- {"name":"$ none","source":"s3:/x"}
        PATCH /api/2.0/mlflow/model-versions/update => /api/2.0/mlflow/model-versions/update?name=$ none&version=1&key=k
        POST /api/2.0/mlflow/model-versions/set-tag <- {"name":"$ none","version":"1","key":"k"}
        DELETE /api/2.0/mlflow/model-versions/delete-tag => /api/2.0/mlflow/model-versions/delete-tag?name=$ none&version=1&key=k

        operator admin | own | all models
        POST /api/2.0/mlflow/registered-models/rename <- {"name":"$ none","new_name":"y"}
        DELETE /api/2.0/mlflow/registered-models/delete => /api/2.0/mlflow/registered-models/delete?name=$ none&new_name=y
        POST /api/2.0/mlflow/registered-models/alias <- {"name":"$ none","version":"1","alias":"a"}
        DELETE /api/2.0/mlflow/registered-models/alias => /api/2.0/mlflow/registered-models/alias?name=$ none&version=1&alias=a
        POST /api/2.0/mlflow/model-versions/transition-stage <- {"name":"$ none","version":"1","stage":"None"}
        DELETE /api/2.0/mlflow/model-versions/delete => /api/2.0/mlflow/model-versions/delete?name=$ none&version=1&stage=None

        reader trainer operator admin | any | all models
        GET /api/2.0/mlflow/registered-models/search
        GET /api/2.0/mlflow/model-versions/search
        GET /api/2.0/mlflow/artifacts/list
        GET /get-artifact
        POST /graphql
        GET /api/2.0/mlflow-artifacts/artifacts
        GET /api/2.0/mlflow-artifacts/artifacts/{**path}
        POST /api/2.0/mlflow/logged-models/search
        GET /api/2.0/mlflow/logged-models/{id}
        GET /api/2.0/mlflow/logged-models/{id}/artifacts/directories
        GET /api/2.0/mlflow/logged-models/{id}/artifacts/files

        trainer operator admin | any | all models
        PUT /api/2.0/mlflow-artifacts/artifacts/{**path}
        DELETE /api/2.0/mlflow-artifacts/artifacts/{**path}
        POST /api/2.0/mlflow/upload-artifact
        POST /api/2.0/mlflow-artifacts/mpu/create/{**path}
        POST /api/2.0/mlflow/logged-models
        PATCH /api/2.0/mlflow/logged-models/{id}
        DELETE /api/2.0/mlflow/logged-models/{id}
        POST /api/2.0/mlflow/logged-models/{id}/params
        PATCH /api/2.0/mlflow/logged-models/{id}/tags
        DELETE /api/2.0/mlflow/logged-models/{id}/tags/{**key}

        admin | own
        PUT /api/v1/models/{model}/review
        PUT /api/v1/datasets/{name}/privacy <- {"epsilon":-1}
        DELETE /api/v1/datasets/{name}/privacy
        IDatasetGrain.SetPrivacyAsync

        admin | own | all models
        POST /api/v1/keys <- {"name":"$","roles":[],"projectRoles":{"%":["reader"]}}
        POST /api/v1/erasures <- {"project":"%"}
        GET /api/v1/erasures/{id}
        DELETE /api/v1/erasures/{id}
        IErasureGrain.SubmitAsync
        IErasureGrain.GetAsync
        PUT /api/v1/shares/{kind}/{name}/{project} => /api/v1/shares/model/$/default
        DELETE /api/v1/shares/{kind}/{name}/{project} => /api/v1/shares/model/$/default

        reader trainer operator admin | any
        GET /api/v1/status
        GET /api/v1/history
        ITrainingPoolGrain.GetAsync => default
        GET /api/v1/trash
        GET /api/v1/retention
        GET /api/v1/datasets
        GET /api/v1/connections
        ICatalogGrain.ListAsync
        GET /api/v1/labelings

        reader trainer operator admin | any | all models
        GET /api/v1/models
        GET /api/v1/pipelines
        GET /api/v1/runs
        GET /api/v1/jobs
        GET /api/v1/work
        GET /api/v1/schedules
        GET /api/v1/flows
        POST /api/v1/flows/check
        GET /api/v1/topics
        GET /api/v1/federated/jobs
        GET /api/v1/federated/devices/{number:long} => /api/v1/federated/devices/999
        GET /api/v1/artifacts/{id}
        GET /api/v1/projects
        GET /api/v1/storage
        GET /metrics
        GET /health

        reader predictor trainer operator admin | any
        GET /v2
        GET /v2/models/stats
        POST /v2/repository/index
        GET /v1/models
        POST /inference.GRPCInferenceService/ServerMetadata
        POST /inference.GRPCInferenceService/RepositoryIndex
        POST /grpc.reflection.v1.ServerReflection/ServerReflectionInfo
        POST /grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo
        GET /api/v1/features
        GET /api/v1/gateways
        GET /api/v1/usage
        POST /api/v1/cluster-tokens

        operator admin | any | all models
        POST /api/v1/federated/devices/{number:long}/quarantine => /api/v1/federated/devices/999/quarantine
        POST /api/v1/federated/devices/{number:long}/release => /api/v1/federated/devices/999/release
        POST /api/v1/federated/devices/{number:long}/block => /api/v1/federated/devices/999/block
        POST /api/v1/federated/devices/{number:long}/forget => /api/v1/federated/devices/999/forget
        POST /api/v1/retention/apply
        """;

    public static IReadOnlyList<Entrance> Entrances { get; } =
        Entrance.ParseTable(
            $"{Text}\n\n{ClusterAdminAccess.Text}\n\n{AppGrainAccess.Text}\n\n{PublicationAccess.Text}\n\n{RetrainingAccess.Text}"
        );
}
