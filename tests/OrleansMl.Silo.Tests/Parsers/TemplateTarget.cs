using System.Text;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Silo.Tests.Serving.Fuzzing;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Silo.Tests.Parsers;

internal sealed class TemplateTarget : ParserTarget
{
    private static readonly Grammar Rules = new(
        maxDepth: 6,
        maxLength: 300_000,
        ('S', "{% set s = §T %}{% set n = namespace(v=§A) %}{% set m = messages[0] %}§B§B"),
        (
            'B',
            """
{{ s }}¦{{ §E }}¦{{- §T -}}¦ text¶¦{# «c» #}¦§B§B¦«§B»¦{% break %}¦{% continue %}¦
{% set s = §E %}¦{% set n.v = §E %}¦{% set s %}§B{% endset %}¦{% generation %}§B{% endgeneration %}¦
{% if §E %}§B«{% elif §A %}»{% else %}§B{% endif %}¦«{% if s %}»§B«{% endif %}»¦
{% for m in §L %}§B{% endfor %}¦{% for k, m in §L if §E %}§B{% endfor %}¦«{% for a in [1] %}»§B«{% endfor %}»¦
{% for i in range(§N) %}{% set n.v = §G %}{% endfor %}{{ n.v | §F }}¦
{% macro f(a, b=§A) %}§B{% endmacro %}{{ f(§E) }}¦{% macro f(«a,») %}{% if §A %}{{ f() }}{% endif %}{% endmacro %}{{ f() }}
"""
        ),
        ('G', "[n.v]¦[n.v, n.v]¦n.v ~ n.v¦{'a': n, 'b': loop}¦n.v | §F¦§E"),
        (
            'E',
            """
s¦§A¦§T¦§L¦(§E §O §E)¦§N §O §N¦§E | §F¦§T | §F¦§L | §F¦§E is §I¦(§T).§M¦m.§M¦(§E)[§A]¦s.0¦(§E)[§N:§N:§N]¦
«(»§E«)»¦«[»§E«]»¦«not »§E¦«§A if §A else »§E¦§A« §O §A»¦s«| §F»¦n«.v»¦raise_exception(§E)¦strftime_now(§T)
"""
        ),
        ('A', "s¦§N¦§T¦m¦n¦n.v¦none¦true¦1.5¦«x»¦loop¦tools¦range¦add_generation_prompt"),
        (
            'T',
            """
'a b'¦''¦'«ab »'¦«'a' »¦'\ud800'¦'😀é\n'¦'%B'¦messages[0].content¦eos_token¦(§T * §N)¦(§T ~ §T)
"""
        ),
        (
            'L',
            "messages¦range(§N)¦range(§N, §N, §N)¦[«§A,»]¦{⟦§T: §A,⟧}¦s¦m.items()¦messages[::-1]"
        ),
        ('N', "2¦0¦1¦-1¦3¦7¦40¦§H"),
        (
            'H',
            "500¦99999¦1900000¦2147483648¦9223372036854775807¦(-9223372036854775807 - 1)¦«99999»"
        ),
        ('O', "+¦-¦*¦/¦//¦%¦~¦==¦!=¦<¦>=¦in¦not in¦and¦or"),
        ('I', "defined¦none¦string¦mapping¦iterable¦odd¦not number¦eq(§A)¦in(§A)"),
        (
            'F',
            """
length¦trim¦trim(§A)¦upper¦title¦capitalize¦string¦int¦list¦items¦first¦last¦reverse¦tojson¦default(§A, §A)¦join(§A)¦
replace(§A, §A)¦select('in', §A)¦reject¦selectattr('role', 'eq', §A)¦map(«'map', »'list')¦map(attribute=§A)
"""
        ),
        (
            'M',
            "strip()¦lstrip(§A)¦split()¦split(§A, §N)¦replace(§A, §A)¦startswith(§A)¦endswith(§A)¦join(§A)¦get(§A)¦keys()¦values()"
        ),
        (
            'C',
            """
[«{"role": "user", "content": §J}, »{"role": "assistant", "content": "yes"}]¦[{"from": §J, "value": §J}]
"""
        ),
        (
            'J',
            """
"hi"¦"a b"¦"«word »"¦"😀"¦"<think></think>"¦""¦§K
"""
        ),
        (
            'K',
            """
null¦1e999¦"\ud800"¦«[»1«]»¦{"a": §J}¦{"\udc00": 1}
"""
        )
    );

    private static readonly Dictionary<string, string> Tokens = new() { ["eos_token"] = "</s>" };

    public override string Name => "templates";

    public override byte[] Generate(FuzzRandom random) =>
        Encoding.UTF8.GetBytes(Rules.Expand('S', random));

    public override void Run(byte[] input, string path, FuzzRandom random)
    {
        var template = new ChatTemplate(Encoding.UTF8.GetString(input), Tokens);
        var messages = Conversation.Parse(Rules.Expand('C', random)) ?? [];
        if (random.Chance(0.1))
            template.Render(messages, learnedFrom: 0);
        else
            template.RenderPrompt(messages);
    }
}
