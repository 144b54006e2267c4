using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Bundles;
using OrleansMl.Gateway.Code;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Erasure;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Features;
using OrleansMl.Gateway.Federated;
using OrleansMl.Gateway.Federated.Grpc;
using OrleansMl.Gateway.Flows;
using OrleansMl.Gateway.History;
using OrleansMl.Gateway.Labeling;
using OrleansMl.Gateway.Learners;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Lineage;
using OrleansMl.Gateway.Maintenance;
using OrleansMl.Gateway.Mlflow;
using OrleansMl.Gateway.Models;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Projects;
using OrleansMl.Gateway.Reports;
using OrleansMl.Gateway.Scoring;
using OrleansMl.Gateway.Scoring.Schedules;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving;
using OrleansMl.Gateway.Serving.Embeddings;
using OrleansMl.Gateway.Serving.Explanations;
using OrleansMl.Gateway.Serving.Forecasts;
using OrleansMl.Gateway.Serving.Grpc;
using OrleansMl.Gateway.Serving.Invocations;
using OrleansMl.Gateway.Serving.Pipelines;
using OrleansMl.Gateway.Serving.Rankings;
using OrleansMl.Gateway.Serving.Recommendations;
using OrleansMl.Gateway.Serving.Repository;
using OrleansMl.Gateway.Training;
using OrleansMl.Gateway.Work;
using Scalar.AspNetCore;

namespace OrleansMl.Gateway;

/// <summary>Maps the gateway.</summary>
public static class GatewayEndpoints
{
    /// <summary>
    /// Adds the gateway's routes, error handling and authentication. Call it before mapping other routes, so that its middleware covers them
    /// too. Every route declares who may call it (<see cref="AccessEndpointExtensions"/>).
    /// </summary>
    public static WebApplication MapOrleansMlGateway(this WebApplication app)
    {
        app.UseOrleansMlTrust();
        OperationsEndpoints.Map(app);
        HistoryEndpoints.Map(app);
        DatasetEndpoints.Map(app);
        FeatureEndpoints.Map(app);
        LabelingEndpoints.Map(app);
        Labeling.Manual.ManualLabelEndpoints.Map(app);
        RunEndpoints.Map(app);
        ExperimentEndpoints.Map(app);
        ModelEndpoints.Map(app);
        ReviewEndpoints.Map(app);
        ReportEndpoints.Map(app);
        BundleEndpoints.Map(app);
        ServingPolicyEndpoints.Map(app);
        TrafficEndpoints.Map(app);
        RetrainingEndpoints.Map(app);
        PipelineEndpoints.Map(app);
        JobEndpoints.Map(app);
        ScheduleEndpoints.Map(app);
        FlowEndpoints.Map(app);
        WorkEndpoints.Map(app);
        CodeEndpoints.Map(app);
        LineageEndpoints.Map(app);
        DeviceEndpoints.Map(app);
        DeviceGrpcService.MapProto(app);
        FederatedJobEndpoints.Map(app);
        FederatedDeviceEndpoints.Map(app);
        PublicationEndpoints.Map(app);
        SimulationEndpoint.Map(app);
        WatchEndpoints.Map(app);
        PredictEndpoints.Map(app);
        ShapEndpoints.Map(app);
        StoredPredictionEndpoints.Map(app);
        ForecastEndpoints.Map(app);
        RecommendEndpoints.Map(app);
        RankEndpoints.Map(app);
        InvocationEndpoints.Map(app);
        EmbeddingEndpoints.Map(app);
        TopicEndpoints.Map(app);
        GroupEndpoints.Map(app);
        LearnerEndpoints.Map(app);
        InferenceEndpoints.Map(app);
        RepositoryEndpoints.Map(app);
        GrpcEndpoints.MapProto(app);
        KeyEndpoints.Map(app);
        ProjectEndpoints.Map(app);
        DeletionEndpoints.Map(app);
        LimitEndpoints.Map(app);
        StorageEndpoints.Map(app);
        ClusterTokenEndpoints.Map(app);
        AuditEndpoints.Map(app);
        ErasureEndpoints.Map(app);

        var deferred = app.Services.GetRequiredService<DeferredRoutes>();
        deferred.Add(IsGrpc, MapGrpc);
        deferred.Add(MlflowEndpoints.IsForMlflow, MlflowEndpoints.Map);
        deferred.Add(IsApiReference, MapApiReference);
        return app;
    }

    /// <summary>
    /// Adds only error handling and authentication, for the metrics and artifact routes of a silo without the gateway role.
    /// <see cref="MapOrleansMlGateway"/> already calls this.
    /// </summary>
    public static WebApplication UseOrleansMlTrust(this WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        // AccessMiddleware authorizes. Otherwise the framework adds its own middleware before routing, where it costs time and decides nothing.
        ((IApplicationBuilder)app).Properties["__AuthorizationMiddlewareSet"] = true;
        app.UseMiddleware<FrontMiddleware>();
        // Routing comes afterwards, since it depends on the rewritten path and content type.
        PredictionOrigins.Use(app);
        app.Services.GetRequiredService<DeferredRoutes>().Use(app);
        app.UseRouting();
        app.UseMiddleware<ServingTimeMiddleware>();
        app.UseMiddleware<PoolMiddleware>();
        app.UseMiddleware<ErrorMiddleware>();
        app.UseMiddleware<AccessMiddleware>();
        app.UseMiddleware<LimitMiddleware>();
        app.UseMiddleware<WriteScopeMiddleware>();
        return app;
    }

    private static bool IsGrpc(HttpRequest request) =>
        request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        == true;

    private static void MapGrpc(IEndpointRouteBuilder routes)
    {
        DeviceGrpcService.MapService(routes);
        GrpcEndpoints.MapServices(routes);
    }

    private static bool IsApiReference(HttpRequest request) =>
        request.Path.StartsWithSegments("/openapi", StringComparison.OrdinalIgnoreCase)
        || request.Path.StartsWithSegments("/docs", StringComparison.OrdinalIgnoreCase);

    private static void MapApiReference(IEndpointRouteBuilder routes)
    {
        routes.MapOpenApi("/openapi/{documentName}.json").IsOpen();
        routes
            .MapScalarApiReference("/docs", options =>
                options.WithTitle("OrleansMl").DisableDefaultFonts()
            )
            .IsOpen();
    }
}
