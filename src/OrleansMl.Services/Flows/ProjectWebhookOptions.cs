namespace OrleansMl.Services.Flows;

/// <summary>The webhooks that the flows of one project may send.</summary>
public sealed class ProjectWebhookOptions
{
    /// <summary>
    /// URL prefixes to which the project's webhooks may be sent. If the list is empty, the project's <c>notify</c> steps are disabled.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> NotifyUrls { get; set; } = [];

    /// <summary>The secret that the project's webhooks are signed with. If the secret is empty, the webhooks are not signed.</summary>
    /// <value>The default is empty.</value>
    public string NotifySecret { get; set; } = "";
}
