namespace OrleansMl.Console.Operations;

/// <summary>The update state of a live component.</summary>
public enum LiveState
{
    /// <summary>Prerendered; no updates until the browser connects.</summary>
    Still,

    /// <summary>Up to date.</summary>
    Live,

    /// <summary>The last refresh failed; the component keeps retrying.</summary>
    Behind,

    /// <summary>Nothing more will change.</summary>
    Over,

    /// <summary>The limit on live pages was reached.</summary>
    Full,

    /// <summary>The viewer's session has ended or lost permission, so nothing is shown.</summary>
    Closed,
}
