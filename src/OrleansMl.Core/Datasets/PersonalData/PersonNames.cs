using System.Collections.Frozen;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Tells the names of people from those of places and products, by titles and common given names.</summary>
internal static class PersonNames
{
    private const int LongestName = 80;
    private const int MaxWords = 8;

    // Given names that are also places, months or everyday words (Victoria, April, Mark) are left out.
    private static readonly FrozenSet<string> Markers = """
        mr mrs ms miss herr frau mme mlle
        aaron abdul adam ahmed aisha alan albert alejandro alessandro alex alexander ali alice amanda amir amit amy ana
        andrea andreas andrew angela anil ann anna anne anthony antonio arjun ashley barbara ben benjamin betty bob
        brandon brenda brian bruno camille carlos carmen carol catherine charles chen chloe chris christina christine
        christopher claire claudia cynthia daniel david deborah dennis diana diego dmitri donald donna dorothy edward
        elena elizabeth emily emma eric erik eva fatima felix fernando francesca francesco francisco gabriel gary george
        giovanni giulia giuseppe gregory hannah hans hassan heather helen henry hiroshi hugo ian ibrahim igor ingrid irina
        isabel isabella ivan jack jacob jacques james jane janet jason javier jean jeffrey jennifer jeremy jessica joao
        johann john jonas jonathan jorge jose joseph joshua juan julia julie justin karen karl katherine kathleen kelly
        kenneth kevin kimberly klaus lars laura lauren lea lena leon liam linda lisa luca lucas lucia lucy luis lukas
        manuel marco margaret maria marie mario marta martha martin mary matthew mehmet mei melissa mia michael michelle
        miguel mohamed mohammed monica muhammad nancy natalia nathan nicholas nicolas nicole nina noah olga oliver olivia
        omar pablo pamela paolo patricia patrick paul pedro peter petra pierre piotr priya rachel rahul raj ravi rebecca
        richard robert roberto ronald ruth ryan sabine samantha samuel sandra sara sarah scott sean sergei sharon simon
        sophia sophie stefan stephanie stephen steven susan thomas timothy tom tyler ursula wei william wolfgang yuki zoe
        """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>Returns whether a value is a few capitalized words with a title or a common given name where a name has one.</summary>
    public static bool IsLikely(string value)
    {
        if (value.Length is < 3 or > LongestName || !char.IsUpper(value[0]))
            return false;
        if (value.AsSpan().ContainsAnyInRange('0', '9'))
            return false;

        // The given name follows the comma in "Smith, John".
        var words = value[(value.IndexOf(',') + 1)..]
            .Split([' ', '.'], StringSplitOptions.RemoveEmptyEntries);
        return words is [var first, ..]
            && words.Length <= MaxWords
            && Markers.Contains(first)
            && words.Count(word => char.IsLower(word[0])) * 2 < words.Length;
    }
}
