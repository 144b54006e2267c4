using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;

namespace OrleansMl.Core.Erasure;

/// <summary>Matches the keys of events with erased values.</summary>
public static class ErasedKeys
{
    /// <summary>Returns whether a key that came from some fields holds an erased value.</summary>
    public static bool Identifies(ErasedValues values, string key, string fields) =>
        KeyFields.Parse(fields) is [_, _, ..] names
            ? names
                .Zip(KeyFields.ListValues(key))
                .Any(part => IdentifiesValue(values, part.Second, part.First))
            : IdentifiesValue(values, key, fields);

    // A key does not show whether its events held it as a string or as a number.
    private static bool IdentifiesValue(ErasedValues values, string key, string field) =>
        values.Identifies(key, field, [])
        || (
            long.TryParse(key, CultureInfo.InvariantCulture, out _)
            && values.Identifies(key, field, [], ColumnKind.Integer)
        )
        || values.OccursIn(key);
}
