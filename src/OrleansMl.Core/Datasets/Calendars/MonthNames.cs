using System.Collections.Frozen;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>Month names and abbreviations in the Latin-script languages most common in spreadsheets.</summary>
public static class MonthNames
{
    private const int Shortest = 3;
    private const int Longest = 12;

    // January to December. No word denotes different months in different languages.
    private static readonly string[] Words =
    [
        "jan january januar januari janvier janv janeiro enero ene gennaio gen styczeń stycznia",
        "feb february februar februari février fevrier févr fevr fév fev febrero fevereiro febbraio luty lutego",
        "mar march märz maerz mär mrz maart mrt mars marzo março marco marzec marca",
        "apr april avril avr abril abr aprile kwiecień kwietnia",
        "may mai mei maj mayo maio maggio mag maja",
        "jun june juni juin junio junho giugno giu czerwiec czerwca",
        "jul july juli juillet juil julio julho luglio lug lipiec lipca",
        "aug august augustus augusti août aout agosto ago sierpień sierpnia",
        "sep sept september septembre septiembre setiembre setembro set settembre wrzesień września",
        "oct october okt oktober octobre octubre outubro out ottobre ott październik października",
        "nov november novembre noviembre novembro listopad listopada",
        "dec december dez dezember décembre decembre déc diciembre dic dezembro dicembre grudzień grudnia",
    ];

    private static readonly FrozenDictionary<string, int>.AlternateLookup<
        ReadOnlySpan<char>
    > Months = Words
        .SelectMany(
            (names, month) => names.Split(' ').Select(name => KeyValuePair.Create(name, month + 1))
        )
        .ToFrozenDictionary(StringComparer.OrdinalIgnoreCase)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns the one-based month, or 0 if the word is not a month.</summary>
    public static int NumberOf(ReadOnlySpan<char> word) =>
        word.Length is >= Shortest and <= Longest && Months.TryGetValue(word, out var month)
            ? month
            : 0;
}
