using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Features;

/// <summary>Looks up and validates a feature view's source columns.</summary>
public static class FeatureColumns
{
    /// <summary>The column that holds a topic event's publication time.</summary>
    public const string Published = "published_at";

    /// <summary>Checks whether a kind can represent missing values, as unseen keys require.</summary>
    public static bool Holds(ColumnKind kind) =>
        kind
            is not (
                ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
            );

    /// <summary>Finds a timestamp column.</summary>
    /// <exception cref="InvalidInputException">The column does not exist or has another kind.</exception>
    public static DatasetColumn Date(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        Find(table, schema, name) switch
        {
            { Kind: ColumnKind.Date } date => date,
            var other => throw new InvalidInputException(
                $"Column '{name}' of {table} holds {Describe(other.Kind)}; expected timestamps. Import it with --column {name}=date."
            ),
        };

    /// <summary>Finds a column of event times, which <see cref="EventTimes.ToDates"/> reads.</summary>
    /// <param name="allowsNumbers">Whether the column may hold Unix times.</param>
    /// <inheritdoc cref="Date"/>
    public static DatasetColumn Time(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name,
        bool allowsNumbers
    ) =>
        allowsNumbers
        && Find(table, schema, name) is { Kind: ColumnKind.Integer or ColumnKind.Number } numbers
            ? numbers
            : Date(table, schema, name);

    /// <summary>Finds an entity key column.</summary>
    /// <exception cref="InvalidInputException">The column does not exist or its kind cannot be a key.</exception>
    public static DatasetColumn Key(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        Find(table, schema, name) switch
        {
            {
                Kind: ColumnKind.Number
                    or ColumnKind.Image
                    or ColumnKind.ImageFile
                    or ColumnKind.Vector
                    or ColumnKind.Tensor
            } other => throw new InvalidInputException(
                $"Column '{name}' of {table} holds {Describe(other.Kind)}, which cannot be used as entity keys. Keys must be strings, integers, dates or booleans."
            ),
            var key => key,
        };

    /// <exception cref="InvalidInputException">The column does not exist.</exception>
    public static DatasetColumn Find(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) => schema.FirstOrDefault(column => column.Name == name) ?? throw Missing(table, schema, name);

    /// <summary>Checks the columns of rows and of the features that are joined to them.</summary>
    /// <exception cref="InvalidInputException">Two have the same name.</exception>
    public static void RequireDistinct(IEnumerable<DatasetColumn> columns)
    {
        HashSet<string> names = [];
        if (columns.FirstOrDefault(column => !names.Add(column.Name)) is { } twice)
            throw new InvalidInputException(
                $"Column '{twice.Name}' would occur twice in the training set. Set 'prefix' on one of the feature views to make the column names unique."
            );
    }

    /// <summary>Creates the exception for a missing column.</summary>
    public static InvalidInputException Missing(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        new(
            $"{table} has no column '{name}'{NearestName.Hint(name, [.. schema.Select(column => column.Name)])}"
        );

    /// <summary>Checks that the table of a view with a topic can store publication times, if the view needs them.</summary>
    /// <exception cref="InvalidInputException">The view needs the column <see cref="Published"/>, and the table lacks it.</exception>
    public static void RequirePublished(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        FeatureViewDocument view
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        if (
            view.Topic is null
            || (view.Time is not null && view.Known is not null)
            || schema.Any(column => column.Name == Published)
        )
            return;

        var time = view.Time is null ? "'time' to the event time column and " : "";
        throw new InvalidInputException(
            $"{table} has no column '{Published}'. The view needs this column for the publication time of each event from topic '{view.Topic}'. Add a timestamp column '{Published}' to your file (for existing rows, copy the event time), and import the file again. Alternatively, set {time}'available_at' to a column that records when each row arrived. Do not use the event time for 'available_at' if events can arrive late. Training rows would then include events that had not arrived yet."
        );
    }

    /// <summary>Describes a column kind for messages.</summary>
    public static string Describe(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => "floating-point numbers",
            ColumnKind.Integer => "integers",
            ColumnKind.Text => "strings",
            ColumnKind.Boolean => "booleans",
            ColumnKind.Date => "dates",
            ColumnKind.Image or ColumnKind.ImageFile => "images",
            _ => "vectors",
        };
}
