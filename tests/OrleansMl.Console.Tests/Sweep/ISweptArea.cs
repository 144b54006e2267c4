namespace OrleansMl.Console.Tests.Sweep;

/// <summary>An area of the console: its pages, and the resources that they show.</summary>
public interface ISweptArea
{
    /// <summary>The pages to check.</summary>
    static abstract SweptPage[] Pages { get; }

    /// <summary>Creates the area's resources. Called once for the viewer's project and once for the other one.</summary>
    /// <remarks>A class with tests of its own implements this explicitly, or xUnit takes it for a forgotten test.</remarks>
    static abstract Task SeedAsync(SweepProject project);
}
