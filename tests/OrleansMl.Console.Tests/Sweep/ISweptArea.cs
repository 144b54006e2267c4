namespace OrleansMl.Console.Tests.Sweep;

/// <summary>An area of the console: its pages, and the resources that they show.</summary>
public interface ISweptArea
{
    /// <summary>The pages to check.</summary>
    static abstract SweptPage[] Pages { get; }

    /// <summary>Creates the area's resources. Called once for the viewer's project and once for the other one.</summary>
    static abstract Task SeedAsync(SweepProject project);
}
