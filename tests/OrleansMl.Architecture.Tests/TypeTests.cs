using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Orleans;
using Orleans.Metadata;

namespace OrleansMl.Architecture.Tests;

public sealed partial class TypeTests
{
    private static readonly Type[] GrainClasses =
    [
        .. House.GrainProjectTypes.Where(t => typeof(Grain).IsAssignableFrom(t) && !t.IsAbstract),
    ];

    public static TheoryData<Type> Grains => [.. GrainClasses];

    [Theory]
    [MemberData(nameof(Grains))]
    public void A_grain_is_internal_sealed_and_has_a_type_name_that_outlives_a_rename(Type grain)
    {
        Assert.False(grain.IsVisible, $"{grain.Name} is public.");
        Assert.True(grain.IsSealed, $"{grain.Name} is not sealed.");
        Assert.True(
            grain.GetCustomAttribute<GrainTypeAttribute>() is not null,
            $"{grain.Name} has no [GrainType]."
        );
        Assert.EndsWith("Grain", grain.Name, StringComparison.Ordinal);
    }

    [Fact]
    public void The_check_finds_grains() => Assert.NotEmpty(GrainClasses);

    [Theory]
    [InlineData("OrleansMl.Core")]
    [InlineData("OrleansMl.Grains")]
    [InlineData("OrleansMl.Federated.Core")]
    [InlineData("OrleansMl.Retraining.Core")]
    public void Domain_logic_and_grains_open_no_file_connection_or_process(string project) =>
        Assert.Empty(Openers(project));

    [Theory]
    [InlineData("OrleansMl.Storage", "System.IO.File")]
    [InlineData("OrleansMl.Federated", "OrleansMl.Updates.Safetensors.SafetensorsSource")]
    [InlineData("OrleansMl.Client", "System.Net.Http.HttpClient")]
    [InlineData("OrleansMl.Hosting", "System.Diagnostics.Process")]
    public void The_IO_check_detects_a_violation(string project, string type) =>
        Assert.Contains(type, Openers(project));

    /// <summary>Finds the types referenced by a project that open files, connections or processes.</summary>
    private static List<string> Openers(string project)
    {
        using var assembly = new PEReader(File.OpenRead(House.Load(project).Location));
        var names = assembly.GetMetadataReader();
        return
        [
            .. names
                .TypeReferences.Select(names.GetTypeReference)
                .Select(type => $"{names.GetString(type.Namespace)}.{names.GetString(type.Name)}")
                .Where(name => Opener().IsMatch(name)),
        ];
    }

    [GeneratedRegex(
        @"^System\.IO\.(File|FileStream|FileInfo|FileSystem\w*|Directory|DirectoryInfo|DriveInfo|RandomAccess)$"
            + @"|^System\.IO\.(MemoryMappedFiles\.|Pipes\.|Enumeration\.FileSystemEnum)"
            + @"|^System\.Net\.(Http|Sockets)\.(?!AddressFamily$)"
            + @"|^System\.Diagnostics\.Process"
            + @"|^OrleansMl\.Updates\.Safetensors\.Safetensors(File|Source|Target)$"
    )]
    private static partial Regex Opener();
}
