using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Bundles;

/// <summary>Selects what a bundle carries of a report.</summary>
public static class PortableReport
{
    private const string Note =
        "Its tables, charts and images stayed in the original cluster, because they can show rows.";

    /// <summary>Returns the report's metrics and findings.</summary>
    public static ModelReport Of(ModelReport report) =>
        report with
        {
            Notes = [.. report.Notes.Union([Note])],
            Sections =
            [
                .. report.Sections.Select(section =>
                    section with
                    {
                        Tables = [],
                        Data = [],
                        Charts = [],
                        Galleries = [],
                    }
                ),
            ],
        };
}
