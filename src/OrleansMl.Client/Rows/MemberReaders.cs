using System.Reflection;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Rows;

/// <summary>
/// Finds the members whose values are computed from one member, such as the label: in their getters, in its setter or in a constructor.
/// It reads the compiled code, because trying values would miss the branches that they do not take. Not thread-safe.
/// </summary>
internal sealed class MemberReaders
{
    private readonly CallGraph _calls;
    private readonly RowMember _source;
    private readonly Dictionary<MemberInfo, List<FieldInfo>> _storage = [];
    private readonly HashSet<MemberInfo> _derived = new(CallGraph.SameMember);

    public MemberReaders(RowMember source)
    {
        _source = source;
        _calls = new CallGraph(source.Path.First().Owner);
        foreach (var step in source.Path)
            _storage[step.Member] = FindStorage(step);

        if (source.Member is PropertyInfo { SetMethod: { } setter })
            Trace(setter, setter.GetParameters()[0]);
        for (var type = source.Owner; type is not null; type = type.BaseType)
        {
            foreach (var constructor in type.GetConstructors(CallGraph.Declared))
                Trace(
                    constructor,
                    Array.Find(constructor.GetParameters(), parameter =>
                        source.Member.Name.Equals(
                            parameter.Name,
                            StringComparison.OrdinalIgnoreCase
                        )
                    )
                );
        }

        _derived.ExceptWith(_calls.From(source.Member));
    }

    public bool Contains(RowMember member)
    {
        if (member.Column == _source.Column)
            return false;

        // Two owned objects of one type share their code, so a reader must pass through each step of the source's path.
        var reached = member
            .Path.SelectMany(step => _calls.From(step.Member))
            .ToHashSet(CallGraph.SameMember);
        return ReadsValue(reached) && _source.Path.SkipLast(1).All(step => Reads(step, reached));
    }

    /// <summary>Checks whether a method reads the source, or a member that is computed from it.</summary>
    public bool Contains(MethodInfo method) =>
        _calls.From(method) is var reached
        && ReadsValue(reached)
        && _source.Path.SkipLast(1).All(step => Reads(step, reached));

    /// <summary>Checks the opposite direction: whether the source's getter reads a member.</summary>
    public bool IsSourceComputedFrom(RowMember member) =>
        member.Column != _source.Column
        && member.Path.All(step =>
            _source.Path.Any(own =>
                _calls.From(own.Member).Contains(CallGraph.AccessorOf(step.Member))
            )
        );

    private static bool HoldsOneValue(FieldInfo field) =>
        RowMember.KindOf(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType)
            is not (null or ColumnKind.Vector);

    private bool ReadsValue(IReadOnlySet<MemberInfo> reached) =>
        Reads(_source, reached) || reached.Overlaps(_derived);

    private bool Reads(RowMember step, IReadOnlySet<MemberInfo> reached)
    {
        // A dictionary or a wrapped object may hold all properties, so sharing it proves nothing.
        var fields = _storage[step.Member]
            .ToLookup(field => HoldsOneValue(field) || field.FieldType == step.Type);
        return reached.Contains(CallGraph.AccessorOf(step.Member))
            || (fields[true].Any(reached.Contains) && fields[false].All(reached.Contains));
    }

    /// <summary>Returns a member's backing fields, without those of the other members from which it is computed.</summary>
    private List<FieldInfo> FindStorage(RowMember member)
    {
        var reached = _calls.From(member.Member);
        var shared = RowType
            .AllMembersOf(member.Owner)
            .Where(other => other.Path.First().Member.Name != member.Member.Name)
            .Where(other =>
                reached.Contains(CallGraph.AccessorOf(other.Member))
                || (other.CanWrite && !member.CanWrite)
            )
            .SelectMany(other => _calls.From(other.Member));
        return
        [
            .. reached
                .Except(shared, CallGraph.SameMember)
                .OfType<FieldInfo>()
                .Where(field => !field.IsStatic),
        ];
    }

    /// <summary>Records the fields that a method assigns in the statements that use the source's value.</summary>
    private void Trace(MethodBase method, ParameterInfo? value)
    {
        HashSet<int> locals = [];
        var usesValue = false;
        Instruction? previous = null;
        foreach (var instruction in Instruction.Read(method))
        {
            // A tuple assignment loads all values before it stores any, so the statement does not show which one goes where.
            if (previous?.Operation is "ldarg" or "ldloc" && FindAssigned(instruction).Any())
                usesValue = Loads(previous);
            previous = instruction;

            if (!EndsStatement(instruction))
            {
                usesValue |= Loads(instruction);
                continue;
            }

            if (usesValue)
                _derived.UnionWith(FindAssigned(instruction));
            if (instruction.Operation is "stloc" && usesValue)
                locals.Add(instruction.Variable);
            else if (instruction.Operation is "stloc")
                locals.Remove(instruction.Variable);
            usesValue = false;
        }

        bool Loads(Instruction instruction) =>
            instruction.Operation switch
            {
                "ldarg" or "ldarga" => instruction.Variable == value?.Position + 1,
                "ldloc" or "ldloca" => locals.Contains(instruction.Variable),
                _ => instruction.Member is { } used && ReadsValue(_calls.From(used)),
            };
    }

    private static bool EndsStatement(Instruction instruction) =>
        instruction switch
        {
            { Operation: "call" or "callvirt", Member: var called } => called
                is not MethodInfo method
                || method.ReturnType == typeof(void),
            _ => instruction.Operation
                is "stfld"
                    or "stsfld"
                    or "stloc"
                    or "starg"
                    or "pop"
                    or "throw"
                    or "ret",
        };

    private static IEnumerable<MemberInfo> FindAssigned(Instruction instruction) =>
        instruction switch
        {
            { Operation: "stfld", Member: { } field } => [field],
            { Member: MethodInfo { IsSpecialName: true } setter } => setter
                .DeclaringType!.GetProperties(CallGraph.Declared)
                .Where(property =>
                    property.GetIndexParameters().Length == 0
                    && property.SetMethod?.HasSameMetadataDefinitionAs(setter) is true
                )
                .Select(CallGraph.AccessorOf),
            _ => [],
        };
}
