using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Features;

/// <summary>A view version resolved against its source: a table, another view or a model.</summary>
/// <param name="Id">The view's version, <c>name@version</c>.</param>
internal sealed record ResolvedFeatureView(string Id, FeatureViewDocument Document)
{
    /// <summary>The entity keys.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    public required IReadOnlyList<FeatureDescription> Features { get; init; }

    public DatasetManifest? Table { get; init; }

    /// <summary>The plan for reading the table.</summary>
    public FeatureViewPlan? Plan { get; init; }

    /// <summary>The view at the bottom, which reads a table; null: the features are a model's predictions.</summary>
    internal ResolvedFeatureView? Root => Table is null ? Of?.Root : this;

    /// <summary>Whether the features change with time, so that a point-in-time join needs each row's time.</summary>
    public bool IsTimed => Of?.IsTimed ?? Plan?.Time is not null;

    /// <summary>The source view of a derived view.</summary>
    public ResolvedFeatureView? Of { get; init; }

    /// <summary>Expressions over the source view, one per feature.</summary>
    public IReadOnlyList<RowExpression> Expressions { get; init; } = [];

    public ModelVersionId? Model { get; init; }

    /// <summary>Whether the model looks up features itself, so that its predictions for the same row may change.</summary>
    public bool LooksUpFeatures { get; init; }

    /// <summary>The model's outputs, one per feature.</summary>
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>The features' shapes, where they have any.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Shapes { get; init; } = [];

    /// <summary>The source view or model version, or null if the source is a table.</summary>
    public string? Base => Of?.Id ?? Model?.ToString();

    /// <summary>The source's lineage node ID.</summary>
    public string Source =>
        Table is not null ? LineageNodeIds.Of(Table.Id)
        : Model is { } model ? LineageNodeIds.Of(model)
        : LineageNodeIds.OfView(Of!.Id);

    /// <summary>Hashes everything but the table's rows that the features depend on. The plan of a version changes with the table's columns.</summary>
    public string HashDefinition() =>
        Derivations.HashOf([
            $"{PublishedView.CurrentFormat} {Id} {Model} {Of?.HashDefinition()}",
            .. (Plan?.Columns ?? []).Select(DescribeType),
            .. (Plan?.Values ?? Expressions).Select(value => $"{value.Kind} {value.Sql}"),
        ]);

    /// <summary>Describes a column for a cache key, without what an append can change.</summary>
    public static string DescribeType(DatasetColumn column) =>
        $"{column.Kind} {string.Join('x', column.Shape)} {column.Name}";

    /// <summary>Finds the <see cref="FeatureOrigin.OwnEventTime"/> for a join to a dataset with this time column.</summary>
    /// <exception cref="InvalidInputException">The view is a static table of the same dataset.</exception>
    public string? FindOwnEventTime(DatasetManifest rows, string? time) =>
        Plan is null
            ? Of?.FindOwnEventTime(rows, time)
            : OwnEvents.FindTimeColumn(Id, Plan, Table!, rows, time);

    /// <summary>Whether a feature is a stored vector, whose text is a JSON array.</summary>
    public bool IsArray(int place) =>
        Of is null
            ? Plan?.IsArray(place) == true
            : Of
                .Features.Where(
                    (feature, i) => feature.Name == Expressions[place].Sql && Of.IsArray(i)
                )
                .Any();

    /// <summary>Returns the column that a feature becomes when it is joined to rows.</summary>
    public DatasetColumn ColumnOf(string feature)
    {
        var place = PlaceOf(feature);
        var vector =
            Plan?.IsArray(place) == true
                ? Plan.Columns.First(column =>
                    column.Name == Plan.Values[Plan.Reader.Features[place].Value].Sql
                )
                : null;
        return new DatasetColumn
        {
            Name = feature,
            Kind = vector?.Kind ?? Features[place].Kind,
            Shape = vector?.Shape ?? (Shapes.Count > 0 ? Shapes[place] : []),
        };
    }

    /// <summary>Returns a saved feature that the source no longer provides; null if it has them all.</summary>
    public string? FindLost(IReadOnlyList<FeatureDescription> saved) =>
        saved
            .Select(feature => feature.Name)
            .Except(Features.Select(feature => feature.Name))
            .FirstOrDefault();

    /// <summary>Checks whether this definition can keep the number of a saved version, which models may read.</summary>
    public bool Continues(FeatureViewSnapshot saved) =>
        saved.Of == Base
        && FeatureViewDocument.Parse(saved.Document).Meaning == Document.Meaning
        && FindLost(saved.Features) is null;

    /// <summary>Returns a feature's index.</summary>
    /// <exception cref="InvalidInputException">The feature does not exist.</exception>
    public int PlaceOf(string feature)
    {
        for (var i = 0; i < Features.Count; i++)
        {
            if (Features[i].Name == feature)
                return i;
        }
        throw new InvalidInputException(
            $"The view {Id} has no feature '{feature}'{NearestName.Hint(feature, [.. Features.Select(f => f.Name)])}"
        );
    }
}
