using OrleansMl.Console.Security;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Console;

/// <summary>
/// Settings of the web console at <c>/console</c>, including sign-in, page sizes and refresh intervals.
/// </summary>
public sealed class ConsoleOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Console";

    /// <summary>Whether this silo serves the web console. Only silos with the <c>gateway</c> role can serve it. If this option is false, none of the console's routes exist.</summary>
    /// <value>The default is true.</value>
    public bool Enabled { get; set; } = true;

    /// <summary>Hours after which a user must sign in again. A revoked or expired key ends the session immediately.</summary>
    /// <value>The default is 12. The allowed range is 0.1 to 720.</value>
    [Range(0.1, 720)]
    public double SessionHours { get; set; } = 12;

    /// <summary>
    /// Seconds between refreshes of a page's live metrics. The viewer's session is rechecked at the same interval. If a silo is
    /// updating more than 16 visible pages, the refresh interval grows in proportion to the number of pages.
    /// </summary>
    /// <value>The default is 2. The allowed range is 0.1 to 60.</value>
    [Range(0.1, 60)]
    public double RefreshSeconds { get; set; } = 2;

    /// <summary>
    /// Maximum number of open browser pages that get live updates from this silo. Each live page holds a connection and reads data. Pages beyond the limit show a
    /// static snapshot, with a notice that they are not being updated.
    /// </summary>
    /// <value>The default is 200. The allowed range is 0 to 10,000.</value>
    [Range(0, 10_000)]
    public int MaxLiveViews { get; set; } = 200;

    /// <summary>Rows per page of a list.</summary>
    /// <value>The default is 50. The allowed range is 1 to 500.</value>
    [Range(1, 500)]
    public int PageSize { get; set; } = 50;

    /// <summary>Maximum points drawn per metric series of a run; longer series are downsampled evenly.</summary>
    /// <value>The default is 600. The allowed range is 10 to 5,000.</value>
    [Range(10, 5_000)]
    public int MaxPoints { get; set; } = 600;

    /// <summary>Sign-in through an OpenID Connect provider.</summary>
    public SignInOptions SignIn { get; set; } = new();
}
