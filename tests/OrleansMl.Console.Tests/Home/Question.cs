namespace OrleansMl.Console.Tests.Home;

/// <summary>A question that the console must answer, starting from the overview.</summary>
/// <param name="Text">The question.</param>
/// <param name="Place">A selector for the element that has the answer.</param>
/// <param name="Answer">A regular expression for its text, in which all white space is single spaces.</param>
/// <param name="Clicks">Selectors for the links that lead there.</param>
internal sealed record Question(string Text, string Place, string Answer, params string[] Clicks)
{
    /// <summary>A filter to fill in on the last page. Submitting it counts as a click.</summary>
    public (string Field, string Value)? Filter { get; init; }
}
