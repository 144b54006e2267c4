using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving;
using OrleansMl.Learners.Control;

namespace OrleansMl.Learners.Routes;

/// <summary>Endpoints for learners and their keys. A learner is a consumer group, whose routes pause, reposition and delete it.</summary>
internal static class LearnerEndpoints
{
    // Larger bodies are parsed off the socket's thread.
    private const int QuickBytes = 4 * 1024;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var learners = routes
            .MapGroup("/api/v1/topics/{topic}/learners/{learner}")
            .InArea("Events")
            .Needs(OperationAccess.ReadTopics)
            .On(ResourceKind.Topic, "topic")
            .OwnerOnly();
        learners
            .MapPut("", PutAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("learner.put", "learner", "learner")
            .WithName("putLearner")
            .WithSummary(
                "Create or update a learner, which learns a correction or detects anomalies for each key"
            )
            .Accepts<LearnerSpec>("application/json", "application/yaml");
        learners
            .MapPost("/check", CheckAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .NotAudited()
            .WithName("checkLearner")
            .WithSummary("Show what saving a definition would do to a learner's keys")
            .Accepts<LearnerSpec>("application/json", "application/yaml");
        learners
            .MapGet("", (string topic, string learner, ILearners service, HttpContext context) =>
                service.GetAsync(
                    new(topic, learner),
                    QueryReading.Integer(context.Request, "top", 0, 0, 100),
                    context.RequestAborted
                )
            )
            .WithName("getLearner")
            .WithSummary("Show a learner's keys, lag and progressive scores")
            .TakesQuery(
                "top",
                "How many keys with the largest gain or the most anomalies to list; default 0.",
                JsonSchemaType.Integer
            );
        learners
            .MapGet(
                "/keys",
                (string topic, string learner, ILearnerKeys service, HttpContext context) =>
                    service.GetAsync(
                        new(topic, learner),
                        QueryReading.Text(context.Request, "key") ?? "",
                        context.RequestAborted
                    )
            )
            .WithName("getLearnerKey")
            .WithSummary("Show one key's state and recent events")
            .TakesQuery("key", "The key.", isRequired: true);

        // As parameters, services would cost each prediction a scope of its own.
        var keys = new Lazy<(ILearnerKeys, InferenceService)>(
            () =>
                (
                    routes.ServiceProvider.GetRequiredService<ILearnerKeys>(),
                    routes.ServiceProvider.GetRequiredService<InferenceService>()
                ),
            LazyThreadSafetyMode.PublicationOnly
        );
        learners
            .MapPost("/predict", (string topic, string learner, HttpContext context) =>
                PredictAsync(new(topic, learner), keys.Value, context)
            )
            .Needs(Permission.Predict, ModelScope.All)
            .WithMetadata(QuickEndpoint.Metadata)
            .WithName("predictForKey")
            .WithSummary("Get predictions for one key")
            .TakesBody(typeof(KeyPredictBody))
            .Produces<KeyPredictions>();
        learners
            .MapPost("/learn", LearnAsync)
            .Needs(Permission.Report, ModelScope.All)
            .WithName("learnForKey")
            .WithSummary("Store an event, and respond once its key has learned it")
            .TakesBody(typeof(KeyLearnBody));
        learners
            .MapPost("/reset", ResetAsync)
            .Needs(Permission.Report, ModelScope.All)
            .WithName("resetKey")
            .WithSummary("Make a key forget its events")
            .TakesBody(typeof(KeyResetBody));
    }

    private static async Task<ConsumerGroupSnapshot> PutAsync(
        string topic,
        string learner,
        ILearners service,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var effects = await service.PutAsync(
            new(topic, learner),
            await EventDocuments.ReadAsync<LearnerSpec>(context),
            context.RequestAborted
        );
        var group = await groups.GetAsync(new(topic, learner), context.RequestAborted);
        return group with { Effects = effects.Count == 0 ? null : effects };
    }

    private static async Task<ChangePreview> CheckAsync(
        string topic,
        string learner,
        ILearners service,
        HttpContext context
    ) =>
        new()
        {
            Effects = await service.CheckAsync(
                new(topic, learner),
                await EventDocuments.ReadAsync<LearnerSpec>(context),
                context.RequestAborted
            ),
        };

    private static async Task PredictAsync(
        GroupId learner,
        (ILearnerKeys Keys, InferenceService Inference) services,
        HttpContext context
    )
    {
        if (context.Request.ContentLength is not <= QuickBytes)
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

        var body = await RequestBodies.ReadJsonAsync<KeyPredictBody>(
            context,
            context.Options.MaxInferenceBytes,
            content: BodyContent.Rows
        );
        var predictions = await services.Keys.PredictAsync(
            learner,
            KeyOf(body.Key),
            [.. body.Instances?.Select(BytesOf) ?? []],
            body.Explain,
            (route, request) => services.Inference.RunAsync(route, request, bodyBytes: -1, context),
            context.RequestAborted
        );

        var json = JsonSerializer.SerializeToUtf8Bytes(predictions, ContractsJson.Options);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = json.Length;
        await context.Response.BodyWriter.WriteAsync(json, context.RequestAborted);
    }

    private static async Task<LearnResult> LearnAsync(
        string topic,
        string learner,
        ILearnerKeys keys,
        HttpContext context
    )
    {
        var body = await RequestBodies.ReadJsonAsync<KeyLearnBody>(context);
        return await keys.LearnAsync(
            new(topic, learner),
            KeyOf(body.Key),
            body.Id ?? CommandIds.Take(null),
            BytesOf(body.Data),
            context.RequestAborted
        );
    }

    private static async Task<NoContent> ResetAsync(
        string topic,
        string learner,
        ILearnerKeys keys,
        HttpContext context
    )
    {
        var body = await RequestBodies.ReadJsonAsync<KeyResetBody>(context);
        await keys.ResetAsync(
            new(topic, learner),
            KeyOf(body.Key),
            body.Id ?? CommandIds.Take(null),
            context.RequestAborted
        );
        return TypedResults.NoContent();
    }

    private static ReadOnlyMemory<byte> BytesOf(JsonElement value) =>
        JsonMarshal.GetRawUtf8Value(value).ToArray();

    private static string KeyOf(JsonElement key) =>
        key.ValueKind == JsonValueKind.Array
            ? KeyFields.Join([.. key.EnumerateArray().Select(ValueOf)])
                ?? throw RequestException.Invalid(
                    "key: expected a value for each field, got an empty string."
                )
            : ValueOf(key);

    private static string ValueOf(JsonElement key)
    {
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(key));
        reader.Read();
        try
        {
            return EventKeys.Read(ref reader)
                ?? throw RequestException.Invalid(
                    $"key: expected a string or a number, got {key.ValueKind}."
                );
        }
        catch (InvalidOperationException error)
        {
            throw new InvalidInputException($"key: expected valid Unicode. {error.Message}", error);
        }
    }
}
