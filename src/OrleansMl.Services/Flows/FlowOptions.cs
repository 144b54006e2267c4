using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Flows;

/// <summary>
/// The URLs to which flows (workflows) may send webhooks, and the secrets that sign them. <c>NotifyUrls</c> and <c>NotifySecret</c> apply
/// to the project <c>default</c>; every other project has its own URLs and secret under <c>Projects</c>.
/// </summary>
public sealed class FlowOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Flows";

    /// <summary>
    /// URL prefixes to which webhooks may be sent, such as <c>https://hooks.example.org/</c>. If the list is empty, the <c>notify</c> step
    /// is disabled.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> NotifyUrls { get; set; } = [];

    /// <summary>
    /// The secret that webhooks are signed with: either <c>whsec_</c> followed by a base64 key, as in Standard Webhooks, or any other
    /// string. If the secret is empty, webhooks are not signed.
    /// </summary>
    /// <value>The default is empty.</value>
    public string NotifySecret { get; set; } = "";

    /// <summary>
    /// Webhook URLs and secrets for projects other than <c>default</c>, keyed by project name. Separate settings prevent a project from
    /// sending signed webhooks to another project's receivers. Default: none.
    /// </summary>
    public IDictionary<string, ProjectWebhookOptions> Projects { get; set; } =
        new Dictionary<string, ProjectWebhookOptions>();

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        foreach (
            var url in NotifyUrls
                .Concat(Projects.Values.SelectMany(project => project.NotifyUrls))
                .Where(url =>
                    !Uri.TryCreate(url, UriKind.Absolute, out var address)
                    || address.Scheme is not ("http" or "https")
                    || address.AbsolutePath.Length == 0
                    || !url.EndsWith('/')
                )
        )
            yield return $"{nameof(NotifyUrls)}: expected an http or https URL prefix that ends with '/', got '{url}'.";
    }
}
