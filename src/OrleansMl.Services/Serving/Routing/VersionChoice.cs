using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>The model version that a dependent uses.</summary>
/// <param name="Current">The version that its reference leads to.</param>
/// <param name="Used">The current version, or an earlier one that fits if the current one does not.</param>
/// <param name="Misfit">Why the current version does not fit, as a phrase to follow its name; null if it fits.</param>
internal sealed record VersionChoice(ModelVersionId Current, int Used, string? Misfit = null)
{
    public bool Stays => Used != Current.Version;

    /// <summary>Returns null if the current version fits.</summary>
    public string? Explain(string subject, string advice)
    {
        if (Misfit is null)
            return null;
        return Stays
            ? $"{subject} stays on {Current.Name}@{Used}, because version {Current.Version} {Misfit}. {advice}"
            : $"{subject} cannot use {Current}, which {Misfit}, and no earlier version fits. {advice}";
    }
}
