using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Writes an import's notes about personal data. They never quote a value.</summary>
public static class PersonalDataNotes
{
    private const int MaxColumns = 20;

    /// <summary>Returns what was done to columns, and a warning about those that were only flagged.</summary>
    /// <param name="columns">The flagged and the treated columns.</param>
    /// <param name="redacted">For each redacted column, the number of values that changed.</param>
    public static IEnumerable<string> Of(
        IReadOnlyList<PersonalColumn> columns,
        IReadOnlyDictionary<string, long> redacted
    )
    {
        ArgumentNullException.ThrowIfNull(columns);
        ArgumentNullException.ThrowIfNull(redacted);
        var byAction = columns.ToLookup(column => column.Action);
        List<string> notes = [];

        if (byAction.Contains(PersonalDataAction.Drop))
            notes.Add($"dropped {List(byAction[PersonalDataAction.Drop])}");
        if (byAction.Contains(PersonalDataAction.Pseudonymize))
            notes.Add($"pseudonymized {List(byAction[PersonalDataAction.Pseudonymize])}");
        notes.AddRange(
            byAction[PersonalDataAction.Redact]
                .Take(MaxColumns)
                .Select(column =>
                    $"redacted {Describe(column)} in {redacted.GetValueOrDefault(column.Column):N0} of the rows; names inside free text are not recognized"
                )
        );

        if (byAction.Contains(null))
            notes.Add(
                $"warning: possible personal data in {List(byAction[null])} was stored unchanged. Import again with --personal-data pseudonymize or --personal-data drop. To keep a column without this warning, pass --keep COLUMN"
            );
        return notes;
    }

    /// <summary>Explains why the pseudonyms of values that are not in their normal spelling may not join with others.</summary>
    /// <param name="column">The pseudonymized column.</param>
    /// <param name="values">The number of such values.</param>
    /// <param name="areHashedAsWritten">Whether they were hashed without being normalized.</param>
    public static string OfSpellings(string column, long values, bool areHashedAsWritten)
    {
        var found =
            $"'{column}' has {Plurals.Count(values, "value")} with a number format or with decomposed accents";
        return areHashedAsWritten
            ? $"warning: {found}. This dataset hashes values as they are written, so 1.0 and 1 get different pseudonyms. To give them one, import all rows under a new name"
            : $"{found}. They were normalized, so 1.0 and 1 get one pseudonym. A dataset that hashes such values as they are written joins with this one only after you import it under a new name";
    }

    private static string List(IEnumerable<PersonalColumn> columns)
    {
        var all = columns.Select(Describe).ToList();
        var more =
            all.Count > MaxColumns
                ? $" and {Plurals.Count(all.Count - MaxColumns, "more column")}"
                : "";
        return string.Join(", ", all.Take(MaxColumns)) + more;
    }

    private static string Describe(PersonalColumn column) =>
        column.Kinds.Count == 0
            ? $"'{column.Column}'"
            : $"'{column.Column}' ({Join([.. column.Kinds.Select(Plural)])}{(column.InText ? " inside text" : "")})";

    private static string Join(string[] words) =>
        words.Length == 1 ? words[0] : $"{string.Join(", ", words.SkipLast(1))} and {words[^1]}";

    private static string Plural(PersonalDataKind kind) =>
        kind switch
        {
            PersonalDataKind.Email => "email addresses",
            PersonalDataKind.Phone => "phone numbers",
            PersonalDataKind.Iban => "IBANs",
            PersonalDataKind.CardNumber => "card numbers",
            PersonalDataKind.IpAddress => "IP addresses",
            PersonalDataKind.NationalId => "national IDs",
            PersonalDataKind.Name => "names",
            PersonalDataKind.Address => "street addresses",
            _ => "birth dates",
        };
}
