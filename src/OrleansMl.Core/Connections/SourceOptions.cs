using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Connections;

/// <summary>The databases and buckets that projects may import from and write predictions to. Give every silo the same connections.</summary>
public sealed class SourceOptions : ICheckedOptions
{
    public const string Section = "OrleansMl:Sources";

    /// <summary>
    /// A JSON file with more <c>Connections</c> and <c>Projects</c>. It is read at each use, so its changes need no restart. Default: none.
    /// </summary>
    [JsonIgnore]
    public string? File { get; set; }

    /// <summary>The connections of the project <c>default</c>, by name. Default: none.</summary>
    public IDictionary<string, ConnectionOptions> Connections { get; set; } =
        new Dictionary<string, ConnectionOptions>();

    /// <summary>The connections of other projects, by project name. Default: none.</summary>
    public IDictionary<string, ProjectSourceOptions> Projects { get; set; } =
        new Dictionary<string, ProjectSourceOptions>();

    /// <summary>Lists the connections of all projects. The names have no project prefix.</summary>
    public IEnumerable<(
        string Project,
        string Name,
        ConnectionOptions Options
    )> ListConnections() =>
        Connections
            .Select(each => (ProjectSnapshot.DefaultName, each.Key, each.Value))
            .Concat(
                Projects.SelectMany(project =>
                    project.Value.Connections.Select(each => (project.Key, each.Key, each.Value))
                )
            );

    public IEnumerable<string> Problems()
    {
        foreach (
            var project in Projects.Keys.Where(name =>
                !IsName(name) || name == ProjectSnapshot.DefaultName
            )
        )
            yield return $"{nameof(Projects)}: expected the name of a project other than '{ProjectSnapshot.DefaultName}', got '{project}'.";

        foreach (var (project, name, options) in ListConnections())
        {
            var path =
                $"{(project == ProjectSnapshot.DefaultName ? "" : $"{nameof(Projects)}:{project}:")}{nameof(Connections)}:{name}";
            if (!IsName(name))
                yield return $"{path}: expected a name of lower-case letters, digits, '_' and '-'. Define a project's connection under {nameof(Projects)}:PROJECT:{nameof(Connections)}.";

            foreach (var problem in options.FindProblems())
                yield return $"{path}:{problem}";
        }
    }

    private static bool IsName(string name) =>
        ResourceName.IsValid(name) && !name.Contains('.', StringComparison.Ordinal);
}
