using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Recognizes personal data that has no form of its own, by a column's header together with plausible values.</summary>
internal static partial class PersonalHeaders
{
    private const RegexOptions Options =
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Returns the kind that a header suggests, if any.</summary>
    public static PersonalDataKind? KindOf(string header) =>
        ToWords(header) switch
        {
            var words when BirthDate().IsMatch(words) => PersonalDataKind.BirthDate,
            var words when NationalId().IsMatch(words) => PersonalDataKind.NationalId,
            var words when Phone().IsMatch(words) => PersonalDataKind.Phone,
            var words when Name().IsMatch(words) => PersonalDataKind.Name,
            var words when Address().IsMatch(words) => PersonalDataKind.Address,
            _ => null,
        };

    /// <summary>Returns whether a header announces version numbers, which can look like IP addresses.</summary>
    public static bool IsVersion(string header) => Version().IsMatch(ToWords(header));

    /// <summary>Returns whether a value is plausible for the kind that its header suggests.</summary>
    public static bool Fits(PersonalDataKind kind, string value)
    {
        var digits = PersonalText.CountDigits(value);
        var letters = value.Count(char.IsLetter);
        return kind switch
        {
            PersonalDataKind.BirthDate => digits is >= 5 and <= 20,
            PersonalDataKind.NationalId => digits >= 6 && value.Length <= 24,
            PersonalDataKind.Phone => digits is >= 7 and <= 20 && letters <= 3,
            PersonalDataKind.Name => digits == 0 && letters >= 2 && value.Length <= 80,
            _ => letters >= 4 && value.Contains(' ') && (digits > 0 || value.Contains(',')),
        };
    }

    /// <summary>Turns <c>customerDOB_2</c> into <c>customer dob</c>.</summary>
    public static string ToWords(string header) =>
        WordBoundary().Replace(header, " ").Trim().ToLowerInvariant();

    [GeneratedRegex(@"\P{L}+|(?<=\p{Ll})(?=\p{Lu})", Options)]
    private static partial Regex WordBoundary();

    [GeneratedRegex(
        @"\b(dob|d o b|birth ?(date|day|dt)|date ?of ?birth|born( on)?$|birth$|geburts(datum|tag)|geboortedatum|naissance|nacimiento|nascita|nascimento)\b",
        Options
    )]
    private static partial Regex BirthDate();

    [GeneratedRegex(
        @"\b(ssn|social ?security|national ?(id|insurance|identity)|passport|tax ?(id|number)|drivers? ?(s )?licen[cs]e|id ?card|nino|nhs|bsn|pesel|aadhaa?r|cpf|dni|nif|personnummer|steuer ?id|codice ?fiscale)( ?(number|num|no|nr|id))?$",
        Options
    )]
    private static partial Regex NationalId();

    [GeneratedRegex(
        @"\b((tele|cell|mobile|home|work)?phone|tel|telefon|tel[eé]fono|t[eé]l[eé]phone|mobile?|handy|fax|msisdn|whats ?app|contact(?= ?n))( ?(number|nummer|num|no|nr|home|work|mobile))?$",
        Options
    )]
    private static partial Regex Phone();

    [GeneratedRegex(
        @"\b((first|last|given|family|middle|maiden|customer|client|patient|employee|person|passenger|student|contact|applicant|holder) ?name|(sur|fore|vor|nach|familien|f|l)name|pr[eé]nom|apellidos?|cognome|achternaam|voornaam)$",
        Options
    )]
    private static partial Regex Name();

    [GeneratedRegex(
        @"\b(address|addr|street|adresse|anschrift|stra(ss|ß)e|direcci[oó]n|indirizzo|endere[cç]o)( ?line)?$",
        Options
    )]
    private static partial Regex Address();

    [GeneratedRegex(@"\b(version|ver|build|firmware|release)\b", Options)]
    private static partial Regex Version();
}
