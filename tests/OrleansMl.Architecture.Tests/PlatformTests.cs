using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Architecture.Tests;

public sealed class PlatformTests
{
    private const BindingFlags Declared =
        BindingFlags.Static
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.DeclaredOnly;

    private static readonly string[] PackagedLibraries = ["lib_lightgbm", "torch_cpu"];

    // The platform compatibility analyzer (CA1416) assumes that an import without an attribute works everywhere.
    [Fact]
    public void Every_import_of_a_system_library_declares_its_platforms()
    {
        var imports = House
            .Allowed.Keys.SelectMany(project => House.Load(project).GetTypes())
            .SelectMany(type => type.GetMethods(Declared))
            .Where(method =>
                LibraryOf(method) is { } library && !PackagedLibraries.Contains(library)
            )
            .ToList();

        Assert.NotEmpty(imports);
        Assert.All(imports, method =>
            Assert.True(
                method.IsDefined(typeof(OSPlatformAttribute))
                    || method.DeclaringType!.IsDefined(typeof(OSPlatformAttribute)),
                $"{method.DeclaringType}.{method.Name} needs [SupportedOSPlatform] or [UnsupportedOSPlatform]."
            )
        );
    }

    // A name in angle brackets is the generated stub of a LibraryImport.
    private static string? LibraryOf(MethodInfo method) =>
        method.Name.StartsWith('<')
            ? null
            : method.GetCustomAttribute<LibraryImportAttribute>()?.LibraryName
                ?? method.GetCustomAttribute<DllImportAttribute>()?.Value;
}
