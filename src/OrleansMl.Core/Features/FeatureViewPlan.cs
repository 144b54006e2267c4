using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>A feature view bound to its source schema: the columns to read, the values to store and the features computed from them.</summary>
public sealed record FeatureViewPlan
{
    public required IReadOnlyList<DatasetColumn> Keys { get; init; }

    /// <summary>The event time; null: the view is a static lookup table.</summary>
    public required DatasetColumn? Time { get; init; }

    /// <summary>The availability-time column, or null if rows are available immediately.</summary>
    public DatasetColumn? Known { get; init; }

    /// <summary>Whether <c>available_at</c> names the event time column, so that late events cannot be recognized.</summary>
    public bool IsAvailableAtEventTime { get; init; }

    /// <summary>Whether the table receives a topic's events.</summary>
    public bool HasTopic { get; init; }

    /// <summary>How corrections are recognized.</summary>
    public required EventIdentity Identity { get; init; }

    /// <summary>The distinct source columns required, including the key and time columns.</summary>
    public required IReadOnlyList<DatasetColumn> Columns { get; init; }

    /// <summary>The columns or expressions stored per row.</summary>
    public required IReadOnlyList<RowExpression> Values { get; init; }

    /// <summary>The row filter, or null for all rows.</summary>
    public RowExpression? Where { get; init; }

    /// <summary>Computes the features from the stored events.</summary>
    public required FeatureReader Reader { get; init; }

    public FeatureLayout Layout =>
        new([.. Values.Select(value => value.Kind)], Known is not null)
        {
            Corrections = Identity.Rule,
        };

    /// <summary>Checks whether a value is an unmodified column.</summary>
    public bool IsColumn(RowExpression value) =>
        Columns.Any(column => column.Name == value.Sql && column.Kind == value.Kind);

    /// <summary>Whether a feature is a vector column, whose text is a JSON array.</summary>
    public bool IsArray(int feature) =>
        Reader.Features[feature] is { Kind: ColumnKind.Text } planned
        && Columns.Any(column =>
            column.Kind is ColumnKind.Vector && column.Name == Values[planned.Value].Sql
        );

    /// <summary>Plans a view over a table.</summary>
    /// <param name="table">The table's name, for errors.</param>
    /// <exception cref="InvalidInputException">A column is missing or unsuitable for its role.</exception>
    public static FeatureViewPlan Of(
        FeatureViewDocument view,
        string table,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        var keys = view.Keys.Select(name => FeatureColumns.Key(table, schema, name)).ToList();
        FeatureColumns.RequirePublished(table, schema, view);
        var time = view.IsStatic
            ? null
            : FeatureColumns.Time(
                table,
                schema,
                view.Time ?? FeatureColumns.Published,
                view.HasHistory
            );
        var knownName = view.Known ?? (view.Topic is null ? null : FeatureColumns.Published);
        var known =
            knownName is null || knownName == time?.Name
                ? null
                : FeatureColumns.Date(table, schema, knownName);
        IReadOnlyList<FeatureDocument> features =
            view.Features.Count > 0
                ? view.Features
                :
                [
                    .. schema
                        .Where(column =>
                            !view.Keys.Contains(column.Name)
                            && column.Name != time?.Name
                            && !view.EventId.Contains(column.Name)
                            && column.Name != known?.Name
                            && column.Name != FeatureColumns.Published
                            && (
                                FeatureColumns.Holds(column.Kind)
                                || (column.Kind is ColumnKind.Vector && view.Topic is null)
                            )
                        )
                        .Select(column => new FeatureDocument { Name = column.Name }),
                ];
        if (features.Count == 0)
            throw new InvalidInputException(
                $"{table} has only key and time columns, so the view would have no features."
            );
        var neverMissing = time ?? keys[0];
        List<RowExpression> values = [];
        List<PlannedFeature> planned = [];
        foreach (var feature in features)
        {
            // A row count needs no column.
            var counts = feature.Take is FeatureAggregation.Count && feature.Value == feature.Name;
            var value =
                counts && !schema.Any(column => column.Name == feature.Name)
                    ? new RowExpression(feature.Name, neverMissing.Name, neverMissing.Kind)
                    : ValueOf(feature, table, schema);
            var place = values.FindIndex(other =>
                other.Sql == value.Sql && other.Kind == value.Kind
            );
            if (place < 0)
            {
                place = values.Count;
                values.Add(value);
            }
            var gap = Microseconds(feature.Gap ?? view.Gap) ?? 0;
            planned.Add(FeatureOf(feature, value.Kind, place) with { Gap = gap });
        }
        var identity = EventIdentity.Of(view, table, schema, values);
        var isSql = view.Where is not null || values.Exists(v => !schema.Any(c => c.Name == v.Sql));
        var mentioned = values
            .Select(value => value.Sql)
            .Append(view.Where ?? "")
            .SelectMany(sql => ColumnMentions.In(sql, schema))
            .ToHashSet();
        // A vector cannot be missing, so an event without one would be served as zeros.
        if (
            view.Topic is not null
            && mentioned.FirstOrDefault(column => column.Kind is ColumnKind.Vector) is { } vector
        )
            throw new InvalidInputException(
                $"Column '{vector.Name}' of {table} holds vectors, which are not supported in a feature view that reads a topic. Put this column in a separate feature view that has no topic."
            );
        return new FeatureViewPlan
        {
            Keys = keys,
            Time = time,
            Known = known,
            IsAvailableAtEventTime =
                view.Known is not null
                && view.Known == time?.Name
                && !view
                    .Features.DefaultIfEmpty()
                    .All(feature => feature?.Take is FeatureAggregation.History)
                && (view.Topic is null || view.Known != FeatureColumns.Published),
            HasTopic = view.Topic is not null,
            Identity = identity,
            // An expression may reference any column that is exposed to SQL.
            Columns =
            [
                .. schema.Where(column =>
                    (isSql && FeatureColumns.Holds(column.Kind))
                    || keys.Contains(column)
                    || column == time
                    || column == known
                    || identity.Columns.Contains(column)
                    || mentioned.Contains(column)
                ),
            ],
            Values = values,
            Where = view.Where is null
                ? null
                : new RowExpression("where", view.Where, ColumnKind.Boolean) { IsFilter = true },
            Reader = new FeatureReader(planned, Microseconds(view.Valid))
            {
                IsStatic = time is null,
            },
        };
    }

    private static RowExpression ValueOf(
        FeatureDocument feature,
        string table,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        if (schema.FirstOrDefault(column => column.Name == feature.Value) is not { } column)
            // SQL would also reject an unknown bare name, but without suggesting the nearest column.
            return feature.Value.All(c => char.IsLetterOrDigit(c) || c == '_')
                ? throw FeatureColumns.Missing(table, schema, feature.Value)
                : new RowExpression(feature.Name, feature.Value, FeatureTypes.KindOf(feature));
        // SQL reads a vector as a JSON array, which is stored like any other text.
        if (column.Kind is ColumnKind.Vector && feature.Take is FeatureAggregation.Last)
            return new RowExpression(feature.Name, column.Name, ColumnKind.Text);
        return FeatureColumns.Holds(column.Kind)
            ? new RowExpression(feature.Name, column.Name, column.Kind)
            : throw new InvalidInputException(
                $"Column '{column.Name}' of {table} holds {FeatureColumns.Describe(column.Kind)}. A feature must read a scalar or vector column, and vectors support only the aggregation 'last'. Change or remove the feature."
            );
    }

    private static PlannedFeature FeatureOf(FeatureDocument feature, ColumnKind of, int place)
    {
        if (
            feature.Take is FeatureAggregation.Sum or FeatureAggregation.Mean
            && of is not (ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean)
        )
            throw new InvalidInputException(
                $"features: the feature '{feature.Name}' cannot compute the {feature.Take.ToString().ToLowerInvariant()} of {FeatureColumns.Describe(of)}. This aggregation needs numbers."
            );
        if (
            feature.Take is FeatureAggregation.Min or FeatureAggregation.Max
            && of is ColumnKind.Text
        )
            throw new InvalidInputException(
                $"features: the feature '{feature.Name}' cannot compute the {feature.Take.ToString().ToLowerInvariant()} of strings. This aggregation needs numbers or dates."
            );
        if (
            feature.Take is FeatureAggregation.History
            && of is not (ColumnKind.Text or ColumnKind.Integer)
        )
            throw new InvalidInputException(
                $"features: the feature '{feature.Name}' cannot list the history of {FeatureColumns.Describe(of)}. This aggregation needs strings or integers."
            );

        var kind = feature.Take switch
        {
            FeatureAggregation.History => ColumnKind.Text,
            FeatureAggregation.Count or FeatureAggregation.Distinct => ColumnKind.Integer,
            FeatureAggregation.Sum or FeatureAggregation.Mean => ColumnKind.Number,
            _ => of,
        };
        return new PlannedFeature(
            feature.Name,
            kind,
            place,
            of,
            feature.Take,
            Microseconds(feature.Over)
        );
    }

    private static long? Microseconds(TimeSpan? span) => span?.Ticks / TimeSpan.TicksPerMicrosecond;
}
