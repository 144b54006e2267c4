using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures.Categories;

/// <summary>Makes categories of the IDs that repeat, which <see cref="ColumnChooser"/> excludes or reads as numbers.</summary>
public static class RepeatedIds
{
    /// <summary>A column repeats if this many of its values do. The statistics list as many, however large the column is.</summary>
    private const int MinValues = 100;

    /// <summary>Free text has duplicates too, so a value of several words needs this many rows.</summary>
    private const int MinRowsOfPhrase = 5;

    private static readonly string[] Suffixes =
    [
        "id",
        "key",
        "nr",
        "code",
        "zip",
        "zipcode",
        "postcode",
        "sku",
    ];

    private static readonly string[] Entities =
    [
        "account",
        "customer",
        "item",
        "movie",
        "patient",
        "player",
        "product",
        "shop",
        "store",
        "user",
    ];

    /// <summary>Returns whether a model reads an integer ID as a number.</summary>
    public static bool IsNumeric(TensorSignature input) =>
        input is { Kind: ColumnKind.Integer or null, Datatype: "FP32" or "FP64" }
        && IsIdName(input.Column ?? input.Name);

    /// <summary>Returns whether a name is like <c>customer_id</c>, <c>zip</c> or <c>user</c>.</summary>
    internal static bool IsIdName(string column)
    {
        string[] words = [.. ColumnChooser.Words(column)];
        return Suffixes.Contains(words.LastOrDefault())
            || (
                words is [var word]
                && Entities.Any(entity => word == entity || word == $"{entity}id")
            );
    }

    /// <summary>Returns a category in place of the choice for an ID that repeats; otherwise the same choice.</summary>
    internal static ColumnChoice Revise(
        ColumnChoice choice,
        DatasetColumn column,
        ColumnStatistics? train
    )
    {
        var isId =
            train is { Values.Count: > 1 }
            && (column.Kind, choice.Type) switch
            {
                (ColumnKind.Text, null) => HasManyRepeats(train),
                (ColumnKind.Integer, FeatureType.Number) => IsIdName(column.Name)
                    && (HasManyRepeats(train) || !ColumnChooser.HasOwnValues(train)),
                _ => false,
            };
        return isId
            ? new ColumnChoice(column.Name, FeatureType.Category, "an ID that repeats")
            : choice;
    }

    private static bool HasManyRepeats(ColumnStatistics train) =>
        train.Values.Count >= MinValues
        && train.Values[MinValues - 1].Count
            >= (ColumnChooser.HasWords(train) ? MinRowsOfPhrase : 2);
}
