using System.Globalization;
using OrleansMl.Contracts.Models;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Core.Reports;

/// <summary>Writes the definitions of report tasks.</summary>
public static class ReportRequests
{
    /// <summary>Returns a definition with the options of an earlier one.</summary>
    /// <param name="earlier">The valid definition of a stored report; null for the default options.</param>
    /// <param name="model">The version to report on, since an alias in the earlier definition may have moved.</param>
    /// <param name="isFull">Whether to request the full report.</param>
    public static string Repeat(string? earlier, ModelVersionId model, bool isFull)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(string.IsNullOrWhiteSpace(earlier) ? "{}" : earlier));

        var keys = ((YamlMappingNode)yaml.Documents[0].RootNode).Children;
        keys["model"] = model.ToString();
        keys["full"] = isFull ? "true" : "false";

        using var text = new StringWriter(CultureInfo.InvariantCulture);
        yaml.Save(text, assignAnchors: false);
        return text.ToString();
    }
}
