using System.Reflection;
using System.Runtime.CompilerServices;

namespace OrleansMl.Client.Rows;

/// <summary>Finds the fields and methods that the code of a row's class can reach, without running it. Not thread-safe.</summary>
internal sealed class CallGraph(Type row)
{
    public const BindingFlags Declared =
        BindingFlags.Instance
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.DeclaredOnly;

    // A getter that calls a large library must not stall the application. The search is breadth-first, so nearby code is covered.
    private const int MaxMembers = 2_000;

    private readonly Dictionary<MemberInfo, HashSet<MemberInfo>> _reached = [];
    private readonly Lazy<Type[]> _types = new(() => TypesOf(row.Assembly));

    /// <summary>Equates a member's views through derived and generic types.</summary>
    public static IEqualityComparer<MemberInfo> SameMember { get; } =
        EqualityComparer<MemberInfo>.Create(
            (a, b) => a!.HasSameMetadataDefinitionAs(b!),
            member => member.MetadataToken
        );

    /// <summary>Returns a property's getter, or any other member itself.</summary>
    public static MemberInfo AccessorOf(MemberInfo member) =>
        (member as PropertyInfo)?.GetMethod ?? member;

    /// <summary>Returns a member's accessor, and all that it uses directly or indirectly.</summary>
    public IReadOnlySet<MemberInfo> From(MemberInfo member)
    {
        if (_reached.TryGetValue(member, out var reached))
            return reached;

        reached = new(SameMember);
        var open = new Queue<MemberInfo>([AccessorOf(member)]);
        while (reached.Count < MaxMembers && open.TryDequeue(out var next))
        {
            if (
                !reached.Add(next)
                || next is not MethodBase { DeclaringType: { } type } method
                || EntityConventions.IsFramework(type)
            )
                continue;
            foreach (var used in UsedBy(method).Concat(OverridesOf(method)))
                open.Enqueue(used);
        }

        _reached[member] = reached;
        return reached;
    }

    private static Type[] TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException error)
        {
            return [.. error.Types.OfType<Type>()];
        }
    }

    private static IEnumerable<MemberInfo> UsedBy(MethodBase method)
    {
        Instruction? previous = null;
        foreach (var instruction in Instruction.Read(method))
        {
            if (instruction is { Member: FieldInfo or MethodBase, Operation: not "stfld" })
                yield return instruction.Member;

            // A record's ToString and GetHashCode read all its properties, but are called as the methods of object.
            if (
                previous is { Operation: "ldarg", Variable: 0 }
                && instruction.Member is MethodInfo called
                && called.DeclaringType == typeof(object)
                && method.DeclaringType!.GetMethod(called.Name, Type.EmptyTypes) is { } own
            )
                yield return own;
            previous = instruction;
        }

        foreach (
            var step in method
                .GetCustomAttribute<StateMachineAttribute>()
                ?.StateMachineType.GetMethods(Declared)
                ?? []
        )
            yield return step;
    }

    private IEnumerable<MemberInfo> OverridesOf(MethodBase method)
    {
        if (!method.IsVirtual || method.IsFinal)
            return [];

        var receiver = row.IsAssignableTo(method.DeclaringType) ? row : method.DeclaringType!;
        return _types
            .Value.Where(type => type.IsAssignableTo(receiver) || receiver.IsSubclassOf(type))
            .SelectMany(type => type.GetMethods(Declared))
            .Where(other => other.IsVirtual && other.Name.Split('.')[^1] == method.Name);
    }
}
