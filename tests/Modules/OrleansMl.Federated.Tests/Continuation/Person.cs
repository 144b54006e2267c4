namespace OrleansMl.Federated.Tests.Continuation;

/// <summary>One device. A value is a double or a string, and the target is in the column <c>y</c>.</summary>
internal sealed record Person(long Device, IReadOnlyList<IReadOnlyDictionary<string, object>> Rows)
{
    public const string Target = "y";

    public IEnumerable<IReadOnlyDictionary<string, object>> Training =>
        Rows.Where((_, i) => !IsHeldOut(i));

    public IEnumerable<IReadOnlyDictionary<string, object>> HeldOut =>
        Rows.Where((_, i) => IsHeldOut(i));

    /// <summary>Returns the person with an app that lacks a column.</summary>
    public Person Without(string column) =>
        this with
        {
            Rows = [.. Rows.Select(row => row.Where(cell => cell.Key != column).ToDictionary())],
        };

    private static bool IsHeldOut(int row) => row % 4 == 1;
}
