using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Files;
using OrleansMl.Gateway.Serving.OpenInference;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving;

/// <summary>Prediction endpoints that take instances with named inputs, for application developers.</summary>
internal static class PredictEndpoints
{
    private const string TargetHelp =
        "The ground-truth column. Some imported models read their input columns by position instead of by name. Specifying this column keeps it out of their input.";

    private const string UnmonitoredHelp =
        "If true, this request's rows are left out of monitoring and the payload log. This works only if the caller has the 'train' permission.";

    private const string ExplainHelp =
        "Also returns how much each input contributed to the prediction. Pass the name of a method: occlusion, shapley or shapley-sampling. For more options, pass a JSON object in the same format as 'parameters.explain' in a request body.";

    private const string MediaExplainHelp = $"Only for an image or text body. {ExplainHelp}";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict);

        // As parameters, services would cost each request a scope of its own.
        var service = new Lazy<InferenceService>(
            routes.ServiceProvider.GetRequiredService<InferenceService>,
            LazyThreadSafetyMode.PublicationOnly
        );
        var options = routes.ServiceProvider.GetRequiredService<IOptions<GatewayOptions>>();

        models
            .MapPost("/{model}/predict", (string model, HttpContext context) =>
                PredictAsync(model, "", service.Value, options, context)
            )
            .WithMetadata(QuickEndpoint.Metadata, ServedCall.Metadata)
            .WithSummary(
                "Get predictions for examples from the champion version, or from the latest version if there is no champion"
            )
            .TakesBody(typeof(PredictBody))
            .TakesBody(typeof(Stream), MediaBody.ImageType)
            .TakesBody(typeof(string), MediaBody.TextType)
            .TakesQuery("explain", MediaExplainHelp)
            .Produces<PredictionResponse>();
        models
            .MapPost(
                "/{model}/versions/{reference}/predict",
                (string model, string reference, HttpContext context) =>
                    PredictAsync(model, reference, service.Value, options, context)
            )
            .WithMetadata(QuickEndpoint.Metadata, ServedCall.Metadata)
            .WithSummary("Get predictions for examples from a specific version")
            .TakesBody(typeof(PredictBody))
            .TakesBody(typeof(Stream), MediaBody.ImageType)
            .TakesBody(typeof(string), MediaBody.TextType)
            .TakesQuery("explain", MediaExplainHelp)
            .Produces<PredictionResponse>();
        models
            .MapPost(
                "/{model}/predict/file",
                (string model, FilePredictions files, HttpContext context) =>
                    files.PredictAsync(model, "", context)
            )
            .WithName("predictModelFile")
            .WithSummary(
                "Get predictions for the rows of a file, returned as CSV with the original columns"
            )
            .TakesQuery("name", "The file name, used in messages and to detect the format.")
            .TakesQuery("format", "The file format, if the name does not indicate it.")
            .TakesQuery("target", TargetHelp)
            .TakesQuery("unmonitored", UnmonitoredHelp)
            .TakesQuery("explain", ExplainHelp)
            .TakesTableKeys()
            .Accepts<Stream>("text/csv", "application/octet-stream", "*/*")
            .Produces<string>(StatusCodes.Status200OK, "text/csv", "application/x-ndjson");
        models
            .MapPost(
                "/{model}/versions/{reference}/predict/file",
                (string model, string reference, FilePredictions files, HttpContext context) =>
                    files.PredictAsync(model, reference, context)
            )
            .WithName("predictModelVersionFile")
            .WithSummary("Get predictions for the rows of a file from a specific version")
            .TakesQuery("name", "The file name, used in messages and to detect the format.")
            .TakesQuery("format", "The file format, if the name does not indicate it.")
            .TakesQuery("target", TargetHelp)
            .TakesQuery("unmonitored", UnmonitoredHelp)
            .TakesQuery("explain", ExplainHelp)
            .TakesTableKeys()
            .Accepts<Stream>("text/csv", "application/octet-stream", "*/*")
            .Produces<string>(StatusCodes.Status200OK, "text/csv", "application/x-ndjson");
        DescribeDataset(
            models
                .MapPost(
                    "/{model}/predict/dataset",
                    (string model, DatasetPredictions datasets, HttpContext context) =>
                        datasets.PredictAsync(model, "", context)
                )
                .WithName("predictModelDataset")
                .WithSummary("Get predictions for a dataset's rows; also requires read permission")
        );
        DescribeDataset(
            models
                .MapPost(
                    "/{model}/versions/{reference}/predict/dataset",
                    (
                        string model,
                        string reference,
                        DatasetPredictions datasets,
                        HttpContext context
                    ) => datasets.PredictAsync(model, reference, context)
                )
                .WithName("predictModelVersionDataset")
                .WithSummary(
                    "Get predictions for a dataset's rows from a specific version; also requires read permission"
                )
        );
    }

    private static void DescribeDataset(RouteHandlerBuilder route) =>
        route
            .TakesQuery("dataset", "The dataset's name.", isRequired: true)
            .TakesQuery("version", "The dataset's version; default latest.")
            .TakesQuery(
                "split",
                "The dataset split to use: train, validation or test; default: all rows."
            )
            .TakesQuery("target", TargetHelp)
            .TakesQuery("unmonitored", UnmonitoredHelp)
            .TakesQuery("explain", ExplainHelp)
            .TakesNoBody()
            .Produces<string>(StatusCodes.Status200OK, "text/csv", "application/x-ndjson");

    private static async Task PredictAsync(
        string model,
        string reference,
        InferenceService service,
        IOptions<GatewayOptions> options,
        HttpContext context
    )
    {
        if (!MediaBody.IsAnnounced(context.Request.ContentType))
            RequestBodies.RequireJson(context.Request);
        using var body = await RequestBodies.ReadAsync(
            context,
            options.Value.MaxInferenceBytes,
            nameof(GatewayOptions.MaxInferenceBytes),
            BodyContent.Opaque
        );
        await service.PredictAsync(
            model,
            reference,
            body.Memory,
            options.Value.MaxInstances,
            context
        );
    }
}
