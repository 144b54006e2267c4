using System.Globalization;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Validates account, card and identity numbers. Each method takes letters and digits without separators.</summary>
internal static class Checksums
{
    /// <summary>Checks the issuer's prefix, its length and the Luhn digit.</summary>
    public static bool IsCardNumber(ReadOnlySpan<char> digits)
    {
        var hasIssuer = digits switch
        {
            ['4', ..] or ['5', >= '1' and <= '5', ..] => digits.Length == 16,
            ['2', >= '2' and <= '7', ..] => digits.Length == 16,
            ['3', '4' or '7', ..] => digits.Length == 15,
            ['3', '0' or '6' or '8', ..] => digits.Length == 14,
            ['3', '5', ..] or ['6', '0' or '2' or '4' or '5', ..] => digits.Length is 16 or 19,
            _ => false,
        };
        if (!hasIssuer)
            return false;

        var sum = 0;
        for (var i = 0; i < digits.Length; i++)
        {
            var digit = (digits[^(i + 1)] - '0') << (i % 2);
            sum += digit > 9 ? digit - 9 : digit;
        }
        return sum % 10 == 0;
    }

    /// <summary>Checks the remainder modulo 97 that ISO 13616 prescribes.</summary>
    public static bool IsIban(ReadOnlySpan<char> text)
    {
        var remainder = 0;
        for (var i = 0; i < text.Length; i++)
        {
            var symbol = char.ToUpperInvariant(text[(i + 4) % text.Length]);
            remainder = char.IsAsciiDigit(symbol)
                ? ((remainder * 10) + (symbol - '0')) % 97
                : ((remainder * 100) + (symbol - 'A' + 10)) % 97;
        }
        return remainder == 1;
    }

    /// <summary>Checks that a US social security number is in a range that is issued.</summary>
    public static bool IsSocialSecurityNumber(ReadOnlySpan<char> digits) =>
        digits[0] != '9'
        && digits[..3] is not ("000" or "666")
        && digits[3..5] is not "00"
        && digits[5..] is not "0000";

    /// <summary>Checks the prefix and suffix of a UK National Insurance number.</summary>
    public static bool IsInsuranceNumber(ReadOnlySpan<char> text) =>
        !"DFIQUV".Contains(text[0])
        && !"DFIOQUV".Contains(text[1])
        && text[^1] is >= 'A' and <= 'D';

    /// <summary>Checks the letter of a Spanish DNI.</summary>
    public static bool IsDni(ReadOnlySpan<char> text) =>
        "TRWAGMYFPDXBNJZSQVHLCKE"[int.Parse(text[..8], CultureInfo.InvariantCulture) % 23]
        == text[8];

    /// <summary>Checks both check digits of a Brazilian CPF.</summary>
    public static bool IsCpf(ReadOnlySpan<char> digits)
    {
        for (var length = 9; length <= 10; length++)
        {
            var sum = 0;
            for (var i = 0; i < length; i++)
                sum += (digits[i] - '0') * (length + 1 - i);
            if (sum * 10 % 11 % 10 != digits[length] - '0')
                return false;
        }
        return true;
    }
}
