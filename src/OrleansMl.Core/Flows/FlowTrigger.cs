using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Flows;

/// <summary>An event that starts a flow outside its schedule. Set one of the keys.</summary>
public sealed record FlowTrigger : IUsesResources
{
    /// <summary>A new version of a dataset.</summary>
    [Key(
        "Start the flow when this dataset gets a new version that is not blocked.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Dataset { get; init; }

    /// <summary>The completion of another flow.</summary>
    [Key("Start the flow when a run of the named flow succeeds.", Unset = "none")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Flow { get; init; }

    /// <summary>An alert of a model.</summary>
    [Key("Start the flow when this model gets an alert of one of the 'kinds'.", Unset = "none")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Alert { get; init; }

    /// <summary>The kinds of alerts that count.</summary>
    [Key(
        "The kinds of alerts that start the flow.",
        Unset = "rule and quality, and drift if it raises an alert"
    )]
    [Count(1, 7)]
    public IReadOnlyList<AlertTriggerKind>? Kinds { get; init; }

    /// <summary>An event of a topic.</summary>
    [Key(
        "Start the flow for each event in this topic; steps can read the event as ${event}.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Topic { get; init; }

    /// <summary>The outcomes of a model.</summary>
    [Key(
        "Start the flow when this model's continuous training has enough new outcomes.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Outcomes { get; init; }

    /// <summary>The notification subject to subscribe to, such as <c>data/parcels</c>.</summary>
    public string Subject =>
        Dataset is not null ? Notices.Data(Dataset)
        : Flow is not null ? Notices.Flow(Flow)
        : Topic is not null ? Notices.Topic(Topic)
        : Outcomes is not null ? Notices.Outcomes(Outcomes)
        : Notices.Alert(Alert!);

    /// <summary>The key under which a flow remembers how far it has followed the trigger.</summary>
    public string Key => Kinds is null ? Subject : $"{Subject}/{string.Join(',', Kinds.Order())}";

    internal int Count =>
        new[] { Dataset, Flow, Alert, Topic, Outcomes }.Count(key => key is not null);

    /// <summary>Returns whether an alert of the model starts the flow.</summary>
    public bool IsStartedBy(AlertSnapshot alert)
    {
        ArgumentNullException.ThrowIfNull(alert);
        if (Kinds is not null)
            return Kinds.Any(Is);

        // Forecasts, images and other inputs that are not checked for incidents get their alerts from the drift rules.
        return Is(AlertTriggerKind.Rule)
            || Is(AlertTriggerKind.Quality)
            || (Is(AlertTriggerKind.Drift) && !DefaultAlerts.IsSilent(alert));

        bool Is(AlertTriggerKind kind) =>
            alert.Kind?.Equals($"{kind}", StringComparison.OrdinalIgnoreCase)
            ?? kind
                == (DefaultAlerts.Includes(alert) ? AlertTriggerKind.Drift : AlertTriggerKind.Rule);
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
        if (Flow is { } flow)
            yield return ResourceUse.Read(ResourceKind.Flow, flow);
        if ((Alert ?? Outcomes) is { } model)
            yield return new ResourceUse(ResourceKind.Model, model, ResourceAccess.ReadPrivate);
        if (Topic is { } topic)
            yield return ResourceUse.Read(ResourceKind.Topic, topic);
    }
}
