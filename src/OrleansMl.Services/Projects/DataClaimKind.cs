namespace OrleansMl.Services.Projects;

/// <summary>The reasons why data belongs to a model.</summary>
internal enum DataClaimKind
{
    /// <summary>The data holds what a model recorded about its users: outcomes, requests, histories or their events.</summary>
    Records,

    /// <summary>The data feeds a model, holds its predictions, or holds the events of a topic.</summary>
    Content,

    /// <summary>The resource does not exist, and the cluster would create it for a model.</summary>
    Name,
}
