using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace OrleansMl.Client.Rows;

/// <summary>An instruction of a compiled method (ECMA-335, partition III).</summary>
/// <param name="Operation">The name without suffixes, such as <c>ldarg</c> for <c>ldarg.1</c>.</param>
/// <param name="Member">The field or method that the instruction names, if any.</param>
/// <param name="Variable">The index of its argument or local variable, if it has one.</param>
internal sealed record Instruction(string Operation, MemberInfo? Member, int Variable)
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes)
        .GetFields()
        .Select(each => (OpCode)each.GetValue(null)!)
        .ToDictionary(code => code.Value);

    /// <summary>Decodes a method's body; an abstract or native method has none.</summary>
    public static IEnumerable<Instruction> Read(MethodBase method)
    {
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var at = 0;
        while (at < body.Length)
        {
            var code = Codes[
                body[at] == TwoBytePrefix
                    ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(at))
                    : body[at]
            ];
            at += code.Size;
            yield return Decode(method, code, body.AsSpan(at));
            at += SizeOf(code.OperandType, body.AsSpan(at));
        }
    }

    private static Instruction Decode(MethodBase method, OpCode code, ReadOnlySpan<byte> operand)
    {
        var member = code.OperandType
            is OperandType.InlineField
                or OperandType.InlineMethod
                or OperandType.InlineTok
            ? Resolve(method, BinaryPrimitives.ReadInt32LittleEndian(operand))
            : null;
        var variable = code.OperandType switch
        {
            OperandType.ShortInlineVar => operand[0],
            OperandType.InlineVar => BinaryPrimitives.ReadUInt16LittleEndian(operand),
            _ => code.Name![^1] - '0',
        };
        return new(code.Name!.Split('.')[0], member, variable);
    }

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            return method.Module.ResolveMember(
                token,
                method.DeclaringType?.GetGenericArguments(),
                method.IsGenericMethod ? method.GetGenericArguments() : null
            );
        }
        // Code that needs an assembly which is not deployed never runs.
        catch (Exception error)
            when (error is IOException or TypeLoadException or MissingMemberException)
        {
            return null;
        }
    }

    private static int SizeOf(OperandType type, ReadOnlySpan<byte> operand) =>
        type switch
        {
            OperandType.InlineNone => 0,
            OperandType.ShortInlineBrTarget
            or OperandType.ShortInlineI
            or OperandType.ShortInlineVar => sizeof(byte),
            OperandType.InlineVar => sizeof(short),
            OperandType.InlineI8 or OperandType.InlineR => sizeof(long),
            OperandType.InlineSwitch => sizeof(int)
                * (1 + BinaryPrimitives.ReadInt32LittleEndian(operand)),
            _ => sizeof(int),
        };
}
