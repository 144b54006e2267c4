using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.Normalization;

/// <summary>Reads from a column's name what its values alone leave open.</summary>
public static partial class ColumnHeaders
{
    private static readonly (string Name, char Sign)[] Currencies =
    [
        ("usd", '$'),
        ("eur", '€'),
        ("gbp", '£'),
        ("jpy", '¥'),
        ("inr", '₹'),
        ("cents", '¢'),
    ];

    /// <summary>Whether its dates cannot lie in the future.</summary>
    public static bool IsBirthDate(string header) =>
        PersonalHeaders.KindOf(header) is PersonalDataKind.BirthDate;

    /// <summary>Whether NA may be Namibia or North America.</summary>
    public static bool IsPlace(string header) => Place().IsMatch(PersonalHeaders.ToWords(header));

    /// <summary>Whether 1.1 and 1.10 are different values.</summary>
    public static bool IsDottedCode(string header) =>
        DottedCode().IsMatch(PersonalHeaders.ToWords(header));

    /// <summary>Whether it names a unit, as <c>weight_kg</c> does.</summary>
    public static bool NamesUnit(string header, string unit) =>
        unit is "%"
            ? header.Contains('%', StringComparison.Ordinal)
            : $" {PersonalHeaders.ToWords(header)} ".Contains(
                $" {PersonalHeaders.ToWords(unit)} ",
                StringComparison.Ordinal
            );

    /// <summary>Whether it rules out a currency sign, as <c>price_usd</c> does €.</summary>
    public static bool NamesOtherCurrency(string header, string sign) =>
        !NamesUnit(header, sign)
        && Array.Exists(Currencies, currency =>
            NamesUnit(header, currency.Name)
            && !sign.Contains(currency.Sign, StringComparison.Ordinal)
        );

    [GeneratedRegex(
        @"\b(country|nation|region|continent|territory|market\b|iso\b|land\b|pays\b|pa[ií]s\b)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Place();

    [GeneratedRegex(
        @"\b(version|ver|release|firmware|section|chapter|code|icd)$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex DottedCode();
}
