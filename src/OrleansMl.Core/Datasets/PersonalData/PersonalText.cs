using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Finds and redacts the personal data that can be recognized by its form alone. Every repetition is bounded, so a scan takes linear time.</summary>
public static partial class PersonalText
{
    private const RegexOptions Options =
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;
    private const int ShortestIban = 15;
    private const int LongestIban = 34;

    /// <summary>In order of precedence. A pattern is only tried on strings that have its number of digits.</summary>
    private static readonly Pattern[] Patterns =
    [
        new(PersonalDataKind.Email, 0, Email()) { Needs = '@' },
        new(PersonalDataKind.Iban, 8, Iban(), IbanLength),
        new(PersonalDataKind.CardNumber, 14, Card(), Checked(Checksums.IsCardNumber)),
        new(PersonalDataKind.NationalId, 9, Ssn(), Checked(Checksums.IsSocialSecurityNumber)),
        new(PersonalDataKind.NationalId, 6, Nino(), Checked(Checksums.IsInsuranceNumber)),
        new(PersonalDataKind.NationalId, 8, Dni(), Checked(Checksums.IsDni)),
        new(PersonalDataKind.NationalId, 11, Cpf(), Checked(Checksums.IsCpf)),
        new(PersonalDataKind.NationalId, 7, FiscalCode()),
        new(PersonalDataKind.IpAddress, 4, IpV4(), IpV4Length) { Needs = '.' },
        new(PersonalDataKind.IpAddress, 2, IpV6(), IpV6Length) { Needs = ':' },
        new(PersonalDataKind.Phone, 7, Phone(), PhoneLength),
        new(PersonalDataKind.Address, 1, Street()) { Needs = ' ' },
    ];

    /// <summary>Returns how many of a candidate's first characters are valid personal data; 0 if it is invalid.</summary>
    private delegate int Validator(ReadOnlySpan<char> candidate);

    /// <summary>Replaces the personal data in a string with placeholders such as <c>[email]</c>. Returns the same instance if there is none.</summary>
    public static string Redact(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        List<PersonalMatch> matches = [];
        Find(text, matches);
        if (!matches.Exists(match => match.IsValid))
            return text;

        var redacted = new StringBuilder();
        var end = 0;
        foreach (var match in matches.Where(match => match.IsValid).OrderBy(match => match.Start))
        {
            redacted.Append(text, end, match.Start - end).Append(Placeholder(match.Kind));
            end = match.End;
        }
        return redacted.Append(text, end, text.Length - end).ToString();
    }

    /// <summary>Returns whether a string is one email address and nothing else.</summary>
    internal static bool IsEmail(string text) =>
        text.Contains('@') && Email().Match(text).Length == text.Length;

    /// <summary>Fills a list with the matches in a string. Valid matches do not overlap.</summary>
    internal static void Find(ReadOnlySpan<char> text, List<PersonalMatch> matches)
    {
        matches.Clear();
        if (!text.ContainsAnyInRange('0', '9') && !text.Contains('@'))
            return;

        var digits = CountDigits(text);
        foreach (var pattern in Patterns)
        {
            if (digits < pattern.Digits || (pattern.Needs is { } mark && !text.Contains(mark)))
                continue;

            var earlier = matches.Count;
            foreach (var found in pattern.Form.EnumerateMatches(text))
            {
                if (Overlaps(matches, earlier, found))
                    continue;
                var valid = pattern.Validate?.Invoke(text.Slice(found.Index, found.Length));
                var length = valid > 0 ? valid.Value : found.Length;
                matches.Add(new(pattern.Kind, found.Index, length, IsValid: valid != 0));
            }
        }
    }

    internal static int CountDigits(ReadOnlySpan<char> text)
    {
        var digits = 0;
        foreach (var symbol in text)
            digits += char.IsAsciiDigit(symbol) ? 1 : 0;
        return digits;
    }

    private static bool Overlaps(List<PersonalMatch> matches, int count, ValueMatch found)
    {
        for (var i = 0; i < count; i++)
        {
            var other = matches[i];
            if (
                other.IsValid
                && other.Start < found.Index + found.Length
                && found.Index < other.End
            )
                return true;
        }
        return false;
    }

    private static string Placeholder(PersonalDataKind kind) =>
        kind switch
        {
            PersonalDataKind.Email => "[email]",
            PersonalDataKind.Phone => "[phone]",
            PersonalDataKind.Iban => "[iban]",
            PersonalDataKind.CardNumber => "[card]",
            PersonalDataKind.IpAddress => "[ip]",
            PersonalDataKind.NationalId => "[id]",
            _ => "[address]",
        };

    private static Validator Checked(Func<ReadOnlySpan<char>, bool> isValid) =>
        candidate => isValid(WithoutSeparators(candidate)) ? candidate.Length : 0;

    private static string WithoutSeparators(ReadOnlySpan<char> text) =>
        string.Concat(text.ToString().Where(char.IsAsciiLetterOrDigit));

    // The pattern may include short words or numbers that follow the account number.
    private static int IbanLength(ReadOnlySpan<char> candidate)
    {
        while (candidate.Length >= ShortestIban)
        {
            var compact = WithoutSeparators(candidate);
            if (compact.Length is >= ShortestIban and <= LongestIban && Checksums.IsIban(compact))
                return candidate.Length;
            candidate = candidate[..Math.Max(0, candidate.LastIndexOf(' '))];
        }
        return 0;
    }

    // Version numbers such as 1.2.0.14 and 120.0.0.0 have the same form.
    private static int IpV4Length(ReadOnlySpan<char> candidate)
    {
        var octets = Array.ConvertAll(candidate.ToString().Split('.'), int.Parse);
        var isVersion = (octets[0] != 10 && octets.Max() < 32) || octets is [_, _, 0, 0];
        return octets.Max() > byte.MaxValue || octets[0] == 0 || isVersion ? 0 : candidate.Length;
    }

    private static int IpV6Length(ReadOnlySpan<char> candidate) =>
        IPAddress.TryParse(candidate, out _) ? candidate.Length : 0;

    private static int PhoneLength(ReadOnlySpan<char> candidate) =>
        CountDigits(candidate) >= (candidate[0] == '+' ? 9 : 7) ? candidate.Length : 0;

    [GeneratedRegex(
        @"(?<![\w.%+-])(?>[\w.%+'-]{1,64})@([\w-]{1,63}\.){1,8}(?!(png|jpe?g|gif|svg|webp)\b)[A-Za-z]{2,24}\b",
        Options
    )]
    private static partial Regex Email();

    [GeneratedRegex(@"\b[A-Z]{2}[0-9]{2}( ?[A-Z0-9]{4}){2,7}( ?[A-Z0-9]{1,3})?\b", Options)]
    private static partial Regex Iban();

    [GeneratedRegex(
        @"(?<![\w.+-])([0-9]{14,19}|[0-9]{4}([ -][0-9]{4}){3}|[0-9]{4}[ -][0-9]{6}[ -][0-9]{4,5})(?!\w|[.-][0-9])",
        Options
    )]
    private static partial Regex Card();

    [GeneratedRegex(@"(?<![\w-])[0-9]{3}-[0-9]{2}-[0-9]{4}(?![\w-])", Options)]
    private static partial Regex Ssn();

    [GeneratedRegex(@"\b[A-Z]{2} ?[0-9]{2} ?[0-9]{2} ?[0-9]{2} ?[A-Z]\b", Options)]
    private static partial Regex Nino();

    [GeneratedRegex(@"(?<![\w-])[0-9]{8}-?[A-Z](?![\w-])", Options)]
    private static partial Regex Dni();

    [GeneratedRegex(@"\b[0-9]{3}\.[0-9]{3}\.[0-9]{3}-[0-9]{2}\b", Options)]
    private static partial Regex Cpf();

    [GeneratedRegex(@"\b[A-Z]{6}[0-9]{2}[A-EHLMPRST][0-7][0-9][A-Z][0-9]{3}[A-Z]\b", Options)]
    private static partial Regex FiscalCode();

    [GeneratedRegex(
        @"(?<![\w.]|[A-Za-z]/|(?i:version|build) )([0-9]{1,3}\.){3}[0-9]{1,3}(?!\w|\.[0-9])",
        Options
    )]
    private static partial Regex IpV4();

    [GeneratedRegex(@"(?<![\w:])[23Ff][0-9A-Fa-f]{3}(::?[0-9A-Fa-f]{1,4}){1,7}(?![\w:])", Options)]
    private static partial Regex IpV6();

    // International, North American, national with a leading zero and an area code, or any number after a word that announces one.
    [GeneratedRegex(
        @"(?<![\w+.])\+[1-9]([ ()-]{0,2}[0-9]){6,14}(?!\w|[.,][0-9])"
            + @"|(?<![\w.-])(\+?1[ .-])?(\([2-9][0-9]{2}\) ?|[2-9][0-9]{2}[.-])[0-9]{3}[.-][0-9]{4}(?![0-9]|[.-][0-9])"
            + @"|(?<![\w.,/-]|[0-9] )0[1-9]([0-9]{1,3}[ /]([0-9]{6,8}|[0-9]{3,4} [0-9]{4})|( [0-9]{2}){4})(?!\w| [0-9])"
            + @"|(?=[0-9(])(?<=\b(?i:tel|telefon|(tele)?phone|mobile|cell|call( me| us)?)(?i: number| no)?(?i: is| at| on)?[.:]{0,2} ?)(?![0-9]{4}-[0-9]{2}-[0-9]{2}\b)\(?[0-9]([ ()/-]{0,2}[0-9]){6,14}\b",
        Options
    )]
    private static partial Regex Phone();

    [GeneratedRegex(
        @"\b[0-9]{1,5}[A-Za-z]? (\p{Lu}[\p{L}.']{0,20} ){1,3}(Street|St|Road|Rd|Avenue|Ave|Boulevard|Blvd|Lane|Ln|Terrace|Parkway)\b"
            + @"|\b\p{Lu}[\p{L}-]{2,30}(straße|strasse|str\.|weg|gasse|allee|straat| Straße| Strasse) [0-9]{1,4}[a-z]?\b"
            + @"|\b[0-9]{1,4},? (rue|avenue|boulevard) (de |du |des |la |l'|d'){0,2}\p{Lu}[\p{L}-]{1,30}",
        Options
    )]
    private static partial Regex Street();

    private sealed record Pattern(
        PersonalDataKind Kind,
        int Digits,
        Regex Form,
        Validator? Validate = null
    )
    {
        /// <summary>A character that every match contains.</summary>
        public char? Needs { get; init; }
    }
}
