using System.Collections.Concurrent;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Events;

/// <summary>
/// Chooses the version that scores a subscription's event. An event that does not fit the current version goes to the most recent
/// version of the subscription that it fits. Thread-safe.
/// </summary>
public sealed class SubscriptionVersions(
    IModelSource source,
    ModelSignatures signatures,
    IPredictionJson json,
    IEventLog log
) : IDatabaseCache
{
    internal const int MaxInstances = 10_000;
    private const int MaxCached = 1024;

    private readonly ConcurrentDictionary<
        (ModelVersionId, string, DateTimeOffset, RoutingState),
        List<VersionChoice>
    > _fallbacks = new();

    /// <summary>Adds the warning of a subscription whose newest event needs an earlier version.</summary>
    public async Task<ConsumerGroupSnapshot> WithWarningAsync(
        ConsumerGroupSnapshot group,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(group);
        return await FindCurrentAsync(group, cancellationToken) is { } choice
            ? group with
            {
                Warning = Explain(choice),
            }
            : group;
    }

    /// <inheritdoc/>
    public void DropCached() => _fallbacks.Clear();

    internal static string? Explain(VersionChoice choice) =>
        choice.Explain(
            "The subscription",
            "Events that fit the new version are scored by it: change the events, or 'input.fields'."
        );

    /// <summary>Returns null for a group that is no subscription, or whose version does not exist.</summary>
    internal async Task<VersionChoice?> FindCurrentAsync(
        ConsumerGroupSnapshot group,
        CancellationToken cancellationToken
    ) =>
        group.Subscription is { } spec
        && await source.FindAsync(spec.Model, cancellationToken) is { } model
        && VersionReferences.FindServable(model, spec.Version) is { } current
            ? await ChooseAsync(group, model, current, scored: null, cancellationToken)
            : null;

    /// <param name="scored">The event; null for the topic's newest.</param>
    internal async Task<VersionChoice> ChooseAsync(
        ConsumerGroupSnapshot group,
        ModelSnapshot model,
        int current,
        LoggedEvent? scored,
        CancellationToken cancellationToken
    )
    {
        var follows = new VersionChoice(new(model.Name, current), current);
        var fallbacks = await ListFallbacksAsync(group, model, follows.Current, cancellationToken);
        if (fallbacks.Count == 0)
            return follows;

        // Without any event, the producers are assumed to be unchanged.
        scored ??= await FindNewestAsync(group.Topic, cancellationToken);
        if (scored is null)
            return fallbacks[0];

        foreach (var choice in fallbacks.Prepend(follows))
        {
            if (
                await FitsAsync(
                    scored,
                    group.Subscription!.Input,
                    new(model.Name, choice.Used),
                    cancellationToken
                )
            )
                return choice;
        }
        return follows;
    }

    internal async Task<bool> RejectsNewestAsync(
        ConsumerGroupSnapshot group,
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        await FindNewestAsync(group.Topic, cancellationToken) is { } newest
        && !await FitsAsync(newest, group.Subscription!.Input, version, cancellationToken);

    /// <summary>Lists the former versions that accept events which no more recent version accepts.</summary>
    private async Task<List<VersionChoice>> ListFallbacksAsync(
        ConsumerGroupSnapshot group,
        ModelSnapshot model,
        ModelVersionId current,
        CancellationToken cancellationToken
    )
    {
        var reference = group.Subscription!.Version;
        var key = (current, reference, group.CreatedAt, RoutingState.Of(model));
        if (_fallbacks.TryGetValue(key, out var known))
            return known;

        List<VersionChoice> fallbacks = [];
        List<ModelSignature> newer = [await signatures.OfCallsAsync(current, cancellationToken)];
        foreach (
            var version in await new FormerVersions(source, model).ListAsync(
                reference,
                group.CreatedAt,
                cancellationToken
            )
        )
        {
            var signature = await signatures.OfCallsAsync(
                new(model.Name, version),
                cancellationToken
            );
            var inputs = signature with { Outputs = [], ClassLabels = [] };
            var misfits = newer.ConvertAll(other => SignatureChanges.Find(inputs, other));
            if (misfits.Contains(null))
                continue;
            newer.Add(signature);
            fallbacks.Add(new(current, version, misfits[0]));
        }

        if (_fallbacks.Count >= MaxCached)
            _fallbacks.Clear();
        _fallbacks[key] = fallbacks;
        return fallbacks;
    }

    private async Task<bool> FitsAsync(
        LoggedEvent scored,
        EventMapping mapping,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var signature = await signatures.OfCallersAsync(version, cancellationToken);
        try
        {
            var body =
                mapping.Format is EventInputFormat.Instance
                    ? EventJson.Instances([scored], mapping)
                    : JsonSerializer.SerializeToUtf8Bytes(EventJson.Select(scored, mapping));
            if (mapping.Format is EventInputFormat.V2)
                TensorValidation.Check(version, signature, json.ReadInference(body, signature));
            else
                json.ReadInstances(body, signature, MaxInstances);
            return true;
        }
        catch (InvalidInputException)
        {
            return false;
        }
    }

    private async Task<LoggedEvent?> FindNewestAsync(
        string topic,
        CancellationToken cancellationToken
    )
    {
        var partitions = (await log.GetTopicAsync(topic, cancellationToken)).Partitions;
        var last = new TopicPosition([
            .. partitions.Select(each => Math.Max(each.First, each.Next - 1)),
        ]);
        var (events, _) = await log.ReadAsync(topic, last, partitions.Count, cancellationToken);
        return events.Where(EventKeys.IsData).MaxBy(each => each.PublishedAt);
    }
}
