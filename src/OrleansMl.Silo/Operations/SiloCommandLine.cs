using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

internal sealed class SiloCommandLine
{
    public const string Help = """
        A silo of an OrleansMl cluster.

        usage: OrleansMl.Silo [--config FILE] [OPTION VALUE | --Section:Key VALUE]…

          --config FILE          JSON configuration; the environment and command line override it
          --name NAME            Silo:Name, unique in the cluster
          --roles A,B            Silo:Roles: gateway, serve, train (default: all)
          --url URL              Silo:Url, the HTTP address (default http://127.0.0.1:8080; port 0 picks a free port)
          --grpc-url URL         Silo:GrpcUrl, the plaintext gRPC address (default: none; port 0 picks a free port)
          --data DIR             Silo:DataDirectory, used only by this process (default ./oml-data)
          --slots A,B            Silo:Slots, training devices: cpu:0, cuda:0, … (default cpu:0)
          --Section:Key VALUE    any other key, for example --Workers:Threads 2
          --check                validate the configuration and exit
          --doctor               check this machine, print the results as JSON and exit (see oml doctor)
          --doctor-gpu           the same, and run each kind of work on each GPU
          --help, --version

        Set keys in the environment as OML_Section__Key, for example OML_Silo__Name=silo-2.
        Exit codes: 0 stopped on request, 1 failed, 2 invalid configuration or command line.

        examples:
          OrleansMl.Silo
          OrleansMl.Silo --url http://127.0.0.1:9000 --data /var/lib/oml
          OrleansMl.Silo --config cluster-config/three-silos/silo-1.json
        """;

    private static readonly Dictionary<string, string> ShortForms = new(StringComparer.Ordinal)
    {
        ["--name"] = "Silo:Name",
        ["--roles"] = "Silo:Roles",
        ["--url"] = "Silo:Url",
        ["--grpc-url"] = "Silo:GrpcUrl",
        ["--data"] = "Silo:DataDirectory",
        ["--slots"] = "Silo:Slots",
    };

    private SiloCommandLine() { }

    public string? ConfigFile { get; private set; }

    /// <summary>Configuration overrides.</summary>
    public Dictionary<string, string?> Settings { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether to validate the configuration and exit.</summary>
    public bool CheckOnly { get; private set; }

    /// <summary>Check the machine instead of starting.</summary>
    public bool Doctor { get; private set; }

    /// <summary>Whether the checks include those of <c>oml doctor --gpu</c>.</summary>
    public bool DoctorGpu { get; private set; }

    public bool ShowHelp { get; private set; }

    public bool ShowVersion { get; private set; }

    /// <summary>Reads the arguments.</summary>
    /// <exception cref="ConfigurationException">An argument is unknown or lacks its value.</exception>
    public static SiloCommandLine Parse(IReadOnlyList<string> args)
    {
        var line = new SiloCommandLine();
        for (var i = 0; i < args.Count; i++)
        {
            var equals = args[i].IndexOf('=', StringComparison.Ordinal);
            var name = equals > 0 ? args[i][..equals] : args[i];
            switch (name)
            {
                case "--help" or "-h":
                    line.ShowHelp = true;
                    break;
                case "--version":
                    line.ShowVersion = true;
                    break;
                case "--check":
                    line.CheckOnly = true;
                    break;
                case "--doctor":
                    line.Doctor = true;
                    break;
                case "--doctor-gpu":
                    line.DoctorGpu = true;
                    line.Doctor = true;
                    break;
                default:
                    var value = equals > 0 ? args[i][(equals + 1)..] : Next(args, ref i);
                    line.Set(name, value);
                    break;
            }
        }
        return line;
    }

    private static string Next(IReadOnlyList<string> args, ref int i) =>
        i + 1 < args.Count
            ? args[++i]
            : throw new ConfigurationException([$"{args[i]}: expected a value after it."]);

    private void Set(string name, string value)
    {
        if (name == "--config")
            ConfigFile = value;
        else if (ShortForms.TryGetValue(name, out var key))
            Settings[key] = value;
        else if (
            name.StartsWith("--", StringComparison.Ordinal)
            && name.Contains(':', StringComparison.Ordinal)
        )
            Settings[name[2..]] = value;
        else
            throw new ConfigurationException([$"{name}: unknown argument; see --help."]);
    }
}
