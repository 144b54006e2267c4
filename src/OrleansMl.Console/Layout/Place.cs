namespace OrleansMl.Console.Layout;

/// <summary>An entry of the navigation.</summary>
/// <param name="Group">The heading above it; empty for none.</param>
/// <param name="Path">Its route below the console's root; empty for the overview.</param>
/// <param name="Icon">An SVG path on a grid of 16 × 16.</param>
internal sealed record Place(string Group, string Path, string Title, string Icon)
{
    /// <summary>The name by which a page marks this entry as the current one.</summary>
    public string Name => Path.Length == 0 ? "overview" : Path;

    /// <summary>The address, relative to the pages' base.</summary>
    public string Href => Path.Length == 0 ? "../console" : Path;
}
