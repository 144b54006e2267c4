namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The part of the <see cref="AccessTable"/> for learners and dry runs, and for the grains that create topics and import models.</summary>
internal static class AppGrainAccess
{
    public const string Text = """
        reader trainer operator admin | shared | all models
        ITopicSettingsGrain.GetAsync

        operator admin | own | all models
        ITopicSettingsGrain.PutAsync
        PUT /api/v1/topics/{topic}/learners/{learner}
        POST /api/v1/topics/{topic}/learners/{learner}/check
        ILearnerGrain.PutAsync

        reader trainer operator admin | own | all models
        GET /api/v1/topics/{topic}/learners/{learner}
        GET /api/v1/topics/{topic}/learners/{learner}/keys
        ILearnerGrain.GetAsync

        predictor trainer operator admin | own | all models
        POST /api/v1/topics/{topic}/learners/{learner}/predict
        ILearnerGrain.PredictAsync

        backend trainer operator admin | own | all models
        POST /api/v1/topics/{topic}/learners/{learner}/learn
        POST /api/v1/topics/{topic}/learners/{learner}/reset
        ILearnerGrain.LearnAsync
        ILearnerGrain.ResetAsync

        reader trainer operator admin | shared
        GET /api/v1/models/{model}/versions/{reference}/effects
        GET /api/v1/models/{model}/aliases/{alias}/removal

        trainer operator admin | own
        POST /api/v1/datasets/{name}/import/check
        POST /api/v1/features/{view}/check

        operator admin | own
        IModelImportGrain.UploadAsync
        IModelImportGrain.ImportAsync
        """;
}
