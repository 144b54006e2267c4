using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>A feature view that exists only for one backtest.</summary>
public sealed record BacktestView
{
    [Key("The name by which the configuration's 'features' select the view.")]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public required string Name { get; init; }

    [Key("The view's definition. Its source must be a dataset.")]
    [Form(typeof(EmbeddedDocumentRule))]
    public required string Definition { get; init; }

    /// <exception cref="InvalidInputException">The definition is invalid.</exception>
    public FeatureViewDocument Parse() =>
        FeatureViewDocument.Parse(Definition) is { Dataset: not null, Topic: null } view
            ? view
            : throw new InvalidInputException(
                $"views: expected a dataset as the only source of '{Name}'. Save a view of a topic, a view or a model first."
            );
}
