namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The entrances of the <see cref="AccessTable"/> that control continuous training.</summary>
internal static class RetrainingAccess
{
    public const string Text = """
        reader trainer operator admin | own
        GET /api/v1/models/{model}/retraining
        IModelRetrainingGrain.GetAsync
        GET /api/v1/models/{model}/retraining/report
        IModelRetrainingGrain.GetReportAsync

        backend trainer operator admin | own
        POST /api/v1/models/{model}/predictions/explain
        IPredictionExplanationGrain.ExplainAsync

        operator admin | own
        DELETE /api/v1/models/{model}/retraining
        POST /api/v1/models/{model}/retraining/runs
        IModelRetrainingGrain.StopAsync
        IModelRetrainingGrain.RunAsync
        PUT /api/v1/models/{model}/retraining
        IModelRetrainingGrain.StartAsync
        PUT /api/v1/models/{model}/retraining/rule
        IModelRetrainingGrain.RegisterRuleAsync
        """;
}
