using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Bundles;
using OrleansMl.Gateway.Comparisons;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Erasure;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Features;
using OrleansMl.Gateway.Flows;
using OrleansMl.Gateway.History;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Lineage;
using OrleansMl.Gateway.Maintenance;
using OrleansMl.Gateway.Models;
using OrleansMl.Gateway.Modules;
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
    // The API reference lists them in this order.
    private static readonly Action<IEndpointRouteBuilder>[] Routes =
    [
        OperationsEndpoints.Map,
        HistoryEndpoints.Map,
        DatasetEndpoints.Map,
        FeatureEndpoints.Map,
        RunEndpoints.Map,
        ExperimentEndpoints.Map,
        ModelEndpoints.Map,
        ReviewEndpoints.Map,
        ReportEndpoints.Map,
        BundleEndpoints.Map,
        ServingPolicyEndpoints.Map,
        TrafficEndpoints.Map,
        PipelineEndpoints.Map,
        JobEndpoints.Map,
        ScheduleEndpoints.Map,
        FlowEndpoints.Map,
        WorkEndpoints.Map,
        LineageEndpoints.Map,
        WatchEndpoints.Map,
        PredictEndpoints.Map,
        ShapEndpoints.Map,
        ForecastEndpoints.Map,
        RecommendEndpoints.Map,
        RankEndpoints.Map,
        InvocationEndpoints.Map,
        EmbeddingEndpoints.Map,
        TopicEndpoints.Map,
        GroupEndpoints.Map,
        InferenceEndpoints.Map,
        RepositoryEndpoints.Map,
        GrpcEndpoints.MapProto,
        KeyEndpoints.Map,
        ProjectEndpoints.Map,
        DeletionEndpoints.Map,
        LimitEndpoints.Map,
        StorageEndpoints.Map,
        ClusterTokenEndpoints.Map,
        AuditEndpoints.Map,
        ErasureEndpoints.Map,
    ];

    /// <summary>
    /// Adds the gateway's routes, error handling and authentication. Call it before mapping other routes, so that its middleware covers them
    /// too. Every route declares who may call it (<see cref="AccessEndpointExtensions"/>).
    /// </summary>
    public static WebApplication MapOrleansMlGateway(this WebApplication app, SiloModules modules)
    {
        app.UseOrleansMlTrust();
        foreach (var map in modules.MergeRoutes(Routes))
            map(app);

        var deferred = app.Services.GetRequiredService<DeferredRoutes>();
        deferred.Add(GrpcEndpoints.IsGrpc, GrpcEndpoints.MapServices);
        modules.AddDeferredRoutes(deferred);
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
