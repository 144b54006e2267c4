using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Events;

/// <summary>Handles subscriptions by running a prediction for each event through the normal serving path.</summary>
public sealed class InferenceEventHandler(
    ModelPredictor models,
    ModelSignatures signatures,
    ILocalPredictor local,
    IPredictionJson json,
    IProjects projects,
    SubscriptionVersions versions
) : IEventHandler
{
    /// <inheritdoc/>
    public bool Handles(ConsumerGroupSnapshot group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.Subscription is not null && local.Available;
    }

    /// <inheritdoc/>
    public int BatchSize(ConsumerGroupSnapshot group) => Spec(group).BatchSize;

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(events);
        var spec = Spec(group);
        projects.Require(group.Topic, ResourceUses.Of(spec));

        events = [.. events.Where(EventKeys.IsData)];
        var routes = new InferenceRoute[events.Count];
        for (var i = 0; i < routes.Length; i++)
            routes[i] = await models.RouteAsync(
                new InferenceCall(
                    spec.Model,
                    spec.Version,
                    events[i].Message.Key ?? events[i].Message.Id,
                    $"subscription/{group.Topic}/{group.Group}"
                ),
                cancellationToken
            );
        try
        {
            return await ScoreAsync(group, events, routes, cancellationToken);
        }
        catch (InvalidInputException)
        {
            if (!await FallBackAsync(group, events, routes, cancellationToken))
                throw;
            return await ScoreAsync(group, events, routes, cancellationToken);
        }
    }

    /// <summary>Reroutes the events that fit only an earlier version. Returns false if there is none.</summary>
    private async Task<bool> FallBackAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        InferenceRoute[] routes,
        CancellationToken cancellationToken
    )
    {
        var isRerouted = false;
        for (var i = 0; i < routes.Length; i++)
        {
            var route = routes[i];
            var choice = await versions.ChooseAsync(
                group,
                route.Snapshot.Model,
                route.Version.Version,
                events[i],
                cancellationToken
            );
            if (!choice.Stays)
                continue;
            routes[i] = await models.RouteAsync(
                route.Call with
                {
                    Reference = $"{choice.Used}",
                },
                cancellationToken
            );
            isRerouted = true;
        }
        return isRerouted;
    }

    private async Task<EventMessage[]> ScoreAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        InferenceRoute[] routes,
        CancellationToken cancellationToken
    )
    {
        var spec = Spec(group);
        var results = new EventMessage[events.Count];
        // A split may send the events of a batch to several versions.
        foreach (var version in Enumerable.Range(0, events.Count).GroupBy(i => routes[i].Version))
        {
            var signature = await signatures.OfCallersAsync(version.Key, cancellationToken);
            if (spec.Input.Format == EventInputFormat.Instance)
                await PredictBatchAsync(
                    group,
                    events,
                    [.. version],
                    routes[version.First()],
                    signature,
                    results,
                    cancellationToken
                );
            else
            {
                foreach (var i in version)
                    results[i] = await PredictAsync(
                        group,
                        events[i],
                        routes[i],
                        signature,
                        cancellationToken
                    );
            }
        }
        return results;
    }

    private async Task PredictBatchAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        int[] indexes,
        InferenceRoute route,
        ModelSignature signature,
        EventMessage[] results,
        CancellationToken cancellationToken
    )
    {
        var inputs = ReadInputs([.. indexes.Select(i => events[i])], Spec(group).Input, signature);
        var response = await models.PredictAsync(
            route,
            new InferenceRequest { Inputs = inputs },
            cancellationToken
        );
        var written = new ArrayBufferWriter<byte>();
        json.WritePredictions(written, response, signature);
        response.Release();
        using var document = JsonDocument.Parse(written.WrittenMemory);
        var predictions = document.RootElement.GetProperty("predictions");
        if (predictions.GetArrayLength() != indexes.Length)
            throw new InvalidInputException(
                $"Model {route.Version} returned {predictions.GetArrayLength()} predictions for {indexes.Length} events: expected one output row per event."
            );
        foreach (var (row, prediction) in predictions.EnumerateArray().Index())
        {
            results[indexes[row]] = CreateOutputEvent(
                group,
                events[indexes[row]],
                response,
                writer =>
                {
                    if (response.PredictionId is not null)
                        writer.WriteNumber("predictionRow", row);
                    writer.WritePropertyName("prediction");
                    prediction.WriteTo(writer);
                }
            );
        }
    }

    private IReadOnlyList<InferenceTensor> ReadInputs(
        LoggedEvent[] events,
        EventMapping mapping,
        ModelSignature signature
    )
    {
        var body = EventJson.Instances(events, mapping);
        try
        {
            return json.ReadInstances(body, signature, events.Length);
        }
        catch (InvalidInputException error)
            when (mapping.Fields.Count == 0 && error.Cause == ErrorCauses.UnknownInput)
        {
            throw new InvalidInputException(
                $"{error.Message} To send only some event fields to the model, add a mapping to the subscription: 'input: {{ fields: {{ INPUT: FIELD, … }} }}'. Then retry the failed events (dead letters).",
                error
            );
        }
    }

    private async Task<EventMessage> PredictAsync(
        ConsumerGroupSnapshot group,
        LoggedEvent e,
        InferenceRoute route,
        ModelSignature signature,
        CancellationToken cancellationToken
    )
    {
        var input = Spec(group).Input;
        var body = JsonSerializer.SerializeToUtf8Bytes(EventJson.Select(e, input));
        var isV2 = input.Format == EventInputFormat.V2;
        var request = isV2
            ? json.ReadInference(body, signature)
            : new InferenceRequest
            {
                Inputs = json.ReadInstances(body, signature, SubscriptionVersions.MaxInstances),
            };
        if (isV2)
            await signatures.CheckDatesAsync(route.Version, request, cancellationToken);
        var response = await models.PredictAsync(route, request, cancellationToken);
        var written = new ArrayBufferWriter<byte>();
        if (isV2)
            json.WriteInference(written, response with { Id = request.Id });
        else
            json.WritePredictions(written, response, signature);
        response.Release();
        using var document = JsonDocument.Parse(written.WrittenMemory);
        var root = document.RootElement;
        return CreateOutputEvent(group, e, response, writer =>
        {
            writer.WritePropertyName(isV2 ? "response" : "predictions");
            (isV2 ? root : root.GetProperty("predictions")).WriteTo(writer);
        });
    }

    private static EventMessage CreateOutputEvent(
        ConsumerGroupSnapshot group,
        LoggedEvent e,
        InferenceResponse response,
        Action<Utf8JsonWriter> result
    )
    {
        var data = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(data))
        {
            writer.WriteStartObject();
            writer.WriteString("event", e.Message.Id);
            writer.WriteString("model", response.Model);
            writer.WriteNumber("version", response.Version);
            if (response.PredictionId is { } id)
                writer.WriteString("predictionId", id.ToString());
            result(writer);
            writer.WriteEndObject();
        }
        return new EventMessage
        {
            Id = EventJson.GetPredictionId(group, e.Message.Id),
            Key = e.Message.Key ?? e.Message.Id,
            Type = "prediction",
            Data = data.WrittenMemory,
        };
    }

    private static SubscriptionSpec Spec(ConsumerGroupSnapshot group) => group.Subscription!;
}
