using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Core.Erasure;

/// <summary>One value of an erasure request, with everything that an import may have turned it into.</summary>
public sealed class ErasureSubject
{
    private readonly string _value;
    private readonly ErasureMatch _match;
    private readonly IReadOnlyList<TypedValue> _typed;

    private ErasureSubject(string value, ErasureMatch match, IReadOnlyList<TypedValue> typed)
    {
        _value = value;
        _match = match;
        _typed = typed;
    }

    /// <summary>Parses a request's values.</summary>
    /// <exception cref="InvalidInputException">A value stands for two numbers or dates, and the request does not say which.</exception>
    public static IReadOnlyList<ErasureSubject> Of(ErasureRequest request, ICellParser parser)
    {
        var values = request.Values.Select(value => value.Trim()).ToList();
        List<ErasureSubject> subjects = [];
        foreach (var (index, value) in values.Index())
        {
            var typed = parser.Parse(IdentifierText.Plain(value));

            // Trying both meanings of 68.000 would erase another person.
            var isAmbiguous = typed.CountBy(each => each.Kind).Any(kind => kind.Value > 1);
            if (isAmbiguous && !typed.Any(each => values.Contains(each.Text)))
                throw new InvalidInputException(
                    $"values[{index}]: expected one number or date, got one that depends on the decimal mark or the date order. Add it as a second value, in plain digits or as YYYY-MM-DD."
                );
            subjects.Add(new(value, request.Match, isAmbiguous ? [] : typed));
        }
        return subjects;
    }

    /// <summary>Hashes the value's spellings, and the numbers and dates that it is parsed as.</summary>
    public IEnumerable<ValueHash> Hash(ValueHasher hasher) => HashSpellings(hasher).Select(Mark);

    /// <summary>Hashes the value's pseudonyms under one key.</summary>
    /// <param name="hasher">The erasure's hasher.</param>
    /// <param name="pseudonyms">The pseudonyms of a project.</param>
    /// <param name="inAllFormats">Whether to include the formats of an integer that the request does not name.</param>
    public IEnumerable<ValueHash> HashPseudonyms(
        ValueHasher hasher,
        Pseudonymizer pseudonyms,
        bool inAllFormats
    )
    {
        var spellings = IdentifierSpellings.Of(_value).ToList();
        if (_typed.Count > 0)
            spellings.AddRange(".,".Select(mark => IdentifierText.Normalize(_value, mark)));
        if (inAllFormats)
            spellings.AddRange([.. spellings.SelectMany(IdentifierSpellings.Formatted)]);

        // The pseudonym of 42 looks distinctive, but customer 42 and order 42 share it.
        return spellings
            .Select(spelling =>
                hasher.Hash(
                    pseudonyms.Replace(spelling),
                    IsSearched(spelling) ? ErasureMatch.Everywhere : ErasureMatch.Columns
                )
            )
            .Select(Mark);
    }

    private IEnumerable<ValueHash> HashSpellings(ValueHasher hasher)
    {
        var spellings = IdentifierSpellings.Of(_value).ToList();
        var inUrls = IsSearched(_value) ? IdentifierSpellings.InUrls(_value) : [];
        foreach (var spelling in spellings.Union(inUrls))
        {
            var bytes = Encoding.UTF8.GetBytes(spelling);
            if (bytes.Length > ValueHasher.MaxValueBytes)
                continue;

            var isSearched = IsSearched(spelling) || !spellings.Contains(spelling);
            var searchLength = isSearched ? bytes.Length : 0;
            yield return hasher.Hash(bytes, searchLength);
            if (IdentifierSpellings.IsAddress(bytes))
                yield return hasher.Hash(IdentifierSpellings.FoldAddress(bytes), searchLength);
        }

        foreach (var typed in _typed.Where(each => !spellings.Contains(each.Text)))
            yield return hasher.Hash(
                Encoding.UTF8.GetBytes(typed.Tagged),
                IsSearched(typed.Text) ? typed.Text.Length : 0
            );
    }

    private ValueHash Mark(ValueHash hash) =>
        hash with
        {
            IsErasedEverywhere =
                hash.SearchLength > 0
                && (
                    _match is ErasureMatch.Everywhere
                    || IdentifierSpellings.IsEmail(Encoding.UTF8.GetBytes(_value))
                ),
        };

    // The integer that 000000000042 is parsed as is not distinctive.
    private bool IsSearched(string spelling) =>
        _match switch
        {
            ErasureMatch.Auto => ValueHasher.IsDistinctive(_value)
                && (
                    spelling == _value
                    || ValueHasher.IsDistinctive(IdentifierSpellings.Canonical(spelling))
                ),
            ErasureMatch.Everywhere => Encoding.UTF8.GetByteCount(spelling)
                >= ValueHasher.MinSearchLength,
            _ => false,
        };
}
