using System.Reflection;

namespace OrleansMl.Architecture.Tests;

/// <summary>The projects and what each may refer to. Silo, Worker, Client and Cli are roots: nothing refers to them but each other's rows here.</summary>
internal static class House
{
    /// <summary>Every project that references Core may also use this one.</summary>
    private const string Platform = "OrleansMl.Platform";

    /// <summary>The projects in <c>src/Modules</c>.</summary>
    public static string[] Modules { get; } =
    [
        .. Directory
            .EnumerateFiles(
                Path.Combine(SourceTree.Root, "src", "Modules"),
                "*.csproj",
                SearchOption.AllDirectories
            )
            .Select(path => Path.GetFileNameWithoutExtension(path)),
    ];

    /// <summary>The parts of modules that have no silo code.</summary>
    public static string[] ModuleCores { get; } =
    [.. Modules.Where(name => name.EndsWith(".Core", StringComparison.Ordinal))];

    /// <summary>The types of all projects that may have grains.</summary>
    public static IEnumerable<Type> GrainProjectTypes =>
        Modules.Append("OrleansMl.Grains").SelectMany(name => Load(name).GetTypes());

    /// <summary>The projects that each project may reference. No row of the kernel has a module, and no module has another.</summary>
    public static IReadOnlyDictionary<string, string[]> Allowed { get; } =
        new Dictionary<string, string[]>(
            Modules.Select(name => KeyValuePair.Create(name, AllowedOfModule(name)))
        )
        {
            ["OrleansMl.Contracts"] = [],
            ["OrleansMl.Aspire.Hosting"] = [],
            [Platform] = [],
            ["OrleansMl.Updates"] = ["OrleansMl.Contracts"],
            ["OrleansMl.Core"] = ["OrleansMl.Contracts", "OrleansMl.Updates"],
            ["OrleansMl.Services"] = ["OrleansMl.Contracts", "OrleansMl.Updates", "OrleansMl.Core"],
            ["OrleansMl.Data"] = ["OrleansMl.Contracts", "OrleansMl.Updates", "OrleansMl.Core"],
            ["OrleansMl.Grains"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
                "OrleansMl.Services",
            ],
            ["OrleansMl.Engines.Torch"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
            ],
            ["OrleansMl.Engines.Onnx"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
            ],
            ["OrleansMl.Storage"] = ["OrleansMl.Contracts", "OrleansMl.Updates", "OrleansMl.Core"],
            ["OrleansMl.Bridges"] = ["OrleansMl.Contracts", "OrleansMl.Core"],
            ["OrleansMl.Connectors"] = ["OrleansMl.Contracts", "OrleansMl.Core"],
            ["OrleansMl.Sockets"] = ["OrleansMl.Core"],
            ["OrleansMl.Gateway"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
                "OrleansMl.Services",
            ],
            ["OrleansMl.Console"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Core",
                "OrleansMl.Services",
                "OrleansMl.Gateway",
                .. Modules,
            ],
            ["OrleansMl.Hosting"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
                "OrleansMl.Services",
                "OrleansMl.Bridges",
                "OrleansMl.Connectors",
                "OrleansMl.Data",
                "OrleansMl.Grains",
                "OrleansMl.Storage",
                "OrleansMl.Gateway",
                "OrleansMl.Console",
                "OrleansMl.Engines.Onnx",
                "OrleansMl.Client",
                .. Modules,
            ],
            ["OrleansMl.Testing"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Client",
                "OrleansMl.Hosting",
            ],
            ["OrleansMl.Silo"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Core",
                "OrleansMl.Services",
                "OrleansMl.Bridges",
                "OrleansMl.Connectors",
                "OrleansMl.Data",
                "OrleansMl.Grains",
                "OrleansMl.Storage",
                "OrleansMl.Gateway",
                "OrleansMl.Hosting",
                "OrleansMl.Sockets",
                "OrleansMl.Console",
                "OrleansMl.Engines.Onnx",
                .. Modules,
            ],
            ["OrleansMl.Worker"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
                "OrleansMl.Client",
                "OrleansMl.Data",
                "OrleansMl.Devices",
                "OrleansMl.Engines.Onnx",
                "OrleansMl.Engines.Torch",
                .. ModuleCores,
            ],
            ["OrleansMl.Client"] = ["OrleansMl.Contracts", "OrleansMl.Updates"],
            ["OrleansMl.Devices"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Client",
            ],
            ["oml"] =
            [
                "OrleansMl.Contracts",
                "OrleansMl.Updates",
                "OrleansMl.Core",
                "OrleansMl.Client",
                "OrleansMl.Devices",
                .. ModuleCores,
            ],
        };

    /// <summary>The projects that may reference a restricted package, by assembly name prefix.</summary>
    public static IReadOnlyDictionary<string, string[]> Owners { get; } =
        new Dictionary<string, string[]>
        {
            ["TorchSharp"] = ["OrleansMl.Engines.Torch", "OrleansMl.Worker"],
            ["Google.Protobuf"] =
            [
                "OrleansMl.Federated",
                "OrleansMl.Federated.Core",
                "OrleansMl.Retraining.Core",
                "OrleansMl.Worker",
                "OrleansMl.Core",
                "OrleansMl.Engines.Onnx",
                "OrleansMl.Engines.Torch",
                "OrleansMl.Gateway",
                "OrleansMl.Client",
            ],
            ["Grpc"] = ["OrleansMl.Gateway", "OrleansMl.Federated", "OrleansMl.Client"],
            ["Microsoft.ML.OnnxRuntime"] = ["OrleansMl.Engines.Onnx", "OrleansMl.Devices"],
            ["ParquetSharp"] = ["OrleansMl.Data"],
            // Hosting only names the types of the clients that an application can pass.
            ["Npgsql"] = ["OrleansMl.Storage", "OrleansMl.Connectors", "OrleansMl.Hosting"],
            ["Azure"] = ["OrleansMl.Storage", "OrleansMl.Hosting"],
            ["MySqlConnector"] = ["OrleansMl.Connectors"],
            ["Microsoft.Data.SqlClient"] = ["OrleansMl.Connectors"],
            ["Microsoft.Data.Sqlite"] = ["OrleansMl.Storage"],
            ["Confluent.Kafka"] = ["OrleansMl.Bridges"],
            ["NATS"] = ["OrleansMl.Bridges"],
            ["Microsoft.AspNetCore.Components"] = ["OrleansMl.Console"],
            ["AWSSDK"] = ["OrleansMl.Storage"],
            ["SkiaSharp"] = ["OrleansMl.Core"],
            ["Microsoft.ML.Tokenizers"] = ["OrleansMl.Updates"],
            ["YamlDotNet"] = ["OrleansMl.Mlflow", "OrleansMl.Core", "OrleansMl.Storage"],
            ["Orleans.Runtime"] =
            [
                .. Modules.Except(ModuleCores),
                "OrleansMl.Services",
                "OrleansMl.Grains",
                "OrleansMl.Hosting",
                "OrleansMl.Testing",
                "OrleansMl.Silo",
                "OrleansMl.Gateway",
            ],
            ["Spectre.Console"] = ["oml"],
            ["System.CommandLine"] = ["oml"],
        };

    public static Assembly Load(string name) => Assembly.Load(name);

    /// <summary>Returns a project's root namespace.</summary>
    public static string NamespaceOf(string project) =>
        project == "oml" ? "OrleansMl.Cli" : project;

    public static IEnumerable<string> References(string name) =>
        Load(name).GetReferencedAssemblies().Select(a => a.Name!);

    /// <summary>Finds project references that the table does not allow.</summary>
    public static IEnumerable<string> Unallowed(string project, IEnumerable<string> references) =>
        references.Where(r =>
            r != Platform && Allowed.ContainsKey(r) && !Allowed[project].Contains(r)
        );

    /// <summary>References to packages that belong to another project.</summary>
    public static IEnumerable<string> NotOwned(string project, IEnumerable<string> references) =>
        references.Where(r =>
            Owners.Any(o =>
                r.StartsWith(o.Key, StringComparison.Ordinal) && !o.Value.Contains(project)
            )
        );

    private static string[] AllowedOfModule(string name)
    {
        string[] logic = ["OrleansMl.Contracts", "OrleansMl.Updates", "OrleansMl.Core"];
        return ModuleCores.Contains(name)
            ? logic
            :
            [
                .. logic,
                "OrleansMl.Services",
                "OrleansMl.Grains",
                "OrleansMl.Storage",
                "OrleansMl.Gateway",
                $"{name}.Core",
            ];
    }
}
