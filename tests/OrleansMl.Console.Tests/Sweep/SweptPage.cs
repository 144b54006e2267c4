using System.Net;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>A page of the sweep.</summary>
/// <param name="Path">
/// The address below the console's root. <c>{p}</c> stands for the project, and <c>{name}</c> for a value in <see cref="SweepProject.Values"/>.
/// </param>
/// <param name="Shows">The places whose <see cref="SweepProject.Hostile"/> text must be on the page.</param>
public sealed record SweptPage(string Path, params string[] Shows)
{
    /// <summary>The expected status.</summary>
    public HttpStatusCode Status { get; init; } = HttpStatusCode.OK;

    /// <summary>Whether the placeholders only filter a list, so that the other project's address returns a page without its content.</summary>
    public bool IsFilter { get; init; }

    /// <summary>Whether the response is a file or JSON, of which only the isolation is checked.</summary>
    public bool IsDownload { get; init; }

    /// <summary>Whether the page shows all projects. It is checked as the cluster's administrator, and must be denied to a project's.</summary>
    public bool IsClusterWide { get; init; }
}
